using Strongroom.Kmip;
using Strongroom.Kms.Maintenance;

namespace Strongroom.Kms.Kmip;

/// <summary>
/// The objects whose damaged records are set aside. Their scopes and names are unknown. So the server must not say that a key does not exist, or that
/// a name is free: a database would create a new key, and read its data with it.
/// </summary>
internal sealed class MissingObjects(KmsState state, SetAsideRecords setAside)
{
    private static readonly string Folder = KmipObject.PathOf("");

    /// <summary>Says which object is missing, and what to do. Null if none is.</summary>
    public string? Cause => Ids.Select(Describe).FirstOrDefault();

    private IEnumerable<string> Ids =>
        setAside.Read(() => state.Deployment.Records).Where(Covers).Select(path => path[Folder.Length..]).Where(id => state.Kmip.Object(id) is null);

    public static bool Covers(string path) => path.StartsWith(Folder, StringComparison.Ordinal);

    public void RequireNone() => Refuse(Ids.FirstOrDefault());

    public void RequireNot(KmipScope scope, string identifier) => Refuse(Ids.FirstOrDefault(id => id == identifier || id == scope.SubstituteFor(identifier)));

    private static string Describe(string id) =>
        $"the damaged record {Folder}{id} is set aside. Run `strongroom kms restore-records`, or `strongroom kms set-aside --give-up`";

    private static void Refuse(string? id)
    {
        if (id is not null)
        {
            throw Refusals.Of(Reason.GeneralFailure, $"This must wait for a repair: {Describe(id)}.");
        }
    }
}
