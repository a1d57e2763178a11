using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Access;

/// <summary>A deleted user or role that a key's policy still names. It matches no caller.</summary>
/// <param name="Written">The name in the stored policy: the ARN, or the unique id if the policy was saved after the deletion.</param>
/// <param name="Id">The unique id, which GetKeyPolicy shows.</param>
internal sealed record DeletedPrincipal(string Written, string Id)
{
    public static IEnumerable<DeletedPrincipal> AllIn(AwsCall call, KeyRecord key) =>
        call
            .Rights.FindDeleted(ResourcePolicy.Parse(key.Policy, ResourcePolicy.MaxKeyPolicyLength), key.PrincipalIds)
            .Select(deleted => new DeletedPrincipal(deleted.Written, deleted.Id));

    public JsonObject Show(string region)
    {
        var arn = Written == Id ? null : Partitions.ToShown(Written, region); // The policy may have only the id.
        return Members.Compact(new() { ["UniqueId"] = Id, ["Arn"] = arn });
    }
}
