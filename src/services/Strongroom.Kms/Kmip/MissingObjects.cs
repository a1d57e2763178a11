using Strongroom.Kmip;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Kms.Kmip;

/// <summary>
/// The objects whose damaged records are set aside. Their names are unknown. So in their scopes, the server must not say that a key does not exist,
/// or that a name is free: a database would create a new key, and read its data with it. An object whose scope is unknown counts for all scopes.
/// </summary>
internal sealed class MissingObjects(KmsState state, SetAsideRecords setAside, ScopeFile scopes)
{
    private static readonly string Folder = KmipObject.PathOf("");

    /// <summary>Says which object is missing, and what to do. Null if none is.</summary>
    public string? Cause => Ids.Select(Describe).FirstOrDefault();

    public IEnumerable<string> Ids =>
        setAside.Read(() => state.Deployment.Records).Where(IsObjectPath).Select(path => path[Folder.Length..]).Where(id => state.Kmip.Object(id) is null);

    public static bool IsObjectPath(string path) => path.StartsWith(Folder, StringComparison.Ordinal);

    /// <summary>Says which object of a scope is missing, and what to do. Null if none is.</summary>
    public string? CauseIn(KmipScope scope) => IdsIn(scope).Select(Describe).FirstOrDefault();

    /// <summary>Describes a damaged object that may need this key. Null if there is none.</summary>
    /// <remarks>A damaged object's key is unknown, so any object in the key's account and region counts.</remarks>
    public string? CauseFor(KeyRecord key)
    {
        if (key.Spec != KeyKinds.Symmetric || key.Origin == KeyRecord.Imported)
        {
            return null;
        }

        return Ids.Where(MayNeedKey).Select(Describe).FirstOrDefault();

        bool MayNeedKey(string id) => scopes.ScopeOf(id) is not { } scope || (scope.Account, scope.Region) == (key.Account, key.Region);
    }

    public void RequireNoneMissing(KmipScope scope) => RefuseIfMissing(IdsIn(scope).FirstOrDefault());

    public void RequireNotMissing(KmipScope scope, string identifier) =>
        RefuseIfMissing(IdsIn(scope).FirstOrDefault(id => id == identifier || id == scope.SubstituteFor(identifier)));

    // An object whose scope is unknown is included for every scope.
    private IEnumerable<string> IdsIn(KmipScope scope) => Ids.Where(id => scopes.ScopeOf(id) is not { } known || known == scope);

    private static string Describe(string id) =>
        $"the damaged record {Folder}{id} is set aside. Run `strongroom kms record restore`, or `strongroom kms record set-aside --give-up`";

    private static void RefuseIfMissing(string? id)
    {
        if (id is not null)
        {
            throw Refusals.Of(Reason.GeneralFailure, $"This must wait for a repair: {Describe(id)}.");
        }
    }
}
