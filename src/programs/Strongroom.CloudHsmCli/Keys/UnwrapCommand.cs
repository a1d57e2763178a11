using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>key unwrap: imports a wrapped key into the cluster. Its attribute `local` is false.</summary>
internal static class UnwrapCommand
{
    private static readonly Dictionary<string, (KeyClass Class, KeyKind Kind)> Classes = new()
    {
        ["aes"] = (KeyClass.Secret, KeyKind.Aes),
        ["des3"] = (KeyClass.Secret, KeyKind.Des3),
        ["ec-private"] = (KeyClass.Private, KeyKind.Ec),
        ["generic-secret"] = (KeyClass.Secret, KeyKind.GenericSecret),
        ["rsa-private"] = (KeyClass.Private, KeyKind.Rsa),
    };

    private static readonly Option<string[]> Filter = CommonOptions.Filter();
    private static readonly BinaryInput Data = new("--data", "the wrapped key");
    private static readonly Option<string> KeyTypeClass = CommonOptions.OneOf("--key-type-class", "the type of the wrapped key", "CLASS", [.. Classes.Keys]);
    private static readonly Option<string> Label = NewKey.LabelOption();
    private static readonly Option<string[]> Attributes = CommonOptions.Attributes();

    public static IEnumerable<Command> CreateAll(CommandShell shell)
    {
        Option[] ofNewKey = [KeyTypeClass, Label, NewKey.SessionOption, Attributes, .. NewKey.TermsOptions()];
        foreach (var method in WrapMethod.All)
        {
            Option[] options = [Filter, .. Data.Options, .. ofNewKey, ApprovalFile.Option, .. method.UnwrapOptions];
            yield return shell.Define(method.Name, method.Description, call => RunAsync(call, method), options);
        }
    }

    private static async Task<JsonNode> RunAsync(Call call, WrapMethod method)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var (keyClass, kind) = Classes[call.Need(KeyTypeClass)];
        var label = call.Need(Label);
        var isSession = call.Get(NewKey.SessionOption);
        var given = new AttributeList().Set(call.Get(Attributes) ?? []).ToArray();
        var defaults =
            keyClass == KeyClass.Private ? NewKey.PrivateKeyDefaults(label, isSession).Set(NewKey.PairId()) : NewKey.SecretKeyDefaults(label, isSession);
        var mechanism = method.Mechanism(call);
        var wrapped = method.PrependIv(call, Data.Read(call));
        var session = await call.SessionAsync();
        var unwrappingKey = await filter.FindOneAsync(session, call.Cancel);
        foreach (var type in await ReadTemplateTypesAsync(session, unwrappingKey, call.Cancel))
        {
            defaults.Remove(type); // The unwrapping key's template sets this attribute.
        }

        var template = defaults.Set(Cka.Class, keyClass.Number).Set(given);
        await ApprovalFile.SendIfGivenAsync(call);
        Task<ulong> UnwrapAsAsync(ulong keyType) =>
            session.UnwrapKeyAsync(mechanism, unwrappingKey, wrapped, template.Set(Cka.KeyType, keyType).ToArray(), NewKey.ReadTerms(call), call.Cancel);
        var key = await TryEachKeyTypeAsync(kind.Numbers, UnwrapAsAsync);
        await NewKey.ReplaceProvisionalIdAsync(session, key, call.Cancel);
        return new JsonObject { ["key"] = await KeyView.ReadAsync(session, key, call.Cancel) };
    }

    // A class such as ec-private covers several key types. The HSM refuses the wrong ones with WrappedKeyInvalid.
    private static async Task<ulong> TryEachKeyTypeAsync(ulong[] keyTypes, Func<ulong, Task<ulong>> unwrap)
    {
        foreach (var keyType in keyTypes[..^1])
        {
            try
            {
                return await unwrap(keyType);
            }
            catch (HsmRefusedException e) when (e.Rv == Ckr.WrappedKeyInvalid) { }
        }

        return await unwrap(keyTypes[^1]);
    }

    // Returns the attribute types in the unwrapping key's CKA_UNWRAP_TEMPLATE. Our defaults could conflict with them.
    private static async Task<IEnumerable<ulong>> ReadTemplateTypesAsync(HsmSession session, ulong unwrapping, CancellationToken cancel) =>
        await session.GetAttributesAsync(unwrapping, [Cka.UnwrapTemplate], cancel) is [{ Nested: { } members }] ? members.Select(member => member.Type) : [];
}
