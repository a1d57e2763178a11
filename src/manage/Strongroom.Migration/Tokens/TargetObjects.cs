using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Finds the objects that the target had before the migration. Each object is read only once.</summary>
/// <param name="hasIndex">False for other vendors' tokens. SoftHSM reads all objects for each search, so such a token is listed once instead.</param>
internal sealed class TargetObjects(Pkcs11Token target, bool hasIndex)
{
    private readonly Dictionary<string, List<TokenObject>> _objectsByNames = [];
    private readonly Lazy<ILookup<string, ulong>> _handlesByNames = new(() =>
        target.Find(new ObjectAttributes().SetTrue(Token)).ToLookup(handle => NamesOf(target.Read(handle, Class, Label, Id)))
    );

    /// <summary>Returns the objects with the class, label and id of an object of the source.</summary>
    public List<TokenObject> FindWithSameNames(TokenObject item)
    {
        var names = NamesOf(item.Attributes);
        if (!_objectsByNames.TryGetValue(names, out var objects))
        {
            var handles = hasIndex ? target.Find(item.SameNamesTemplate) : _handlesByNames.Value[names];
            objects = [.. handles.Select(handle => TokenObject.Read(target, handle))];
            if (hasIndex && MissingIds.Applies(item.Attributes))
            {
                objects.RemoveAll(other => !MissingIds.HasNoChosenId(other));
            }

            _objectsByNames[names] = objects;
        }

        return objects;
    }

    private static string NamesOf(ObjectAttributes item) =>
        $"{item.Class} {Convert.ToHexString(item[Label])} {Convert.ToHexString(item.Class == Ck.Class.Data ? [] : item[Id])}";
}
