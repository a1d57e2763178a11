using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Iam;

/// <summary>Writes entities in the shapes of AWS's model. As in AWS, policy documents are URL-encoded.</summary>
internal sealed class IamShapes(IdentityRecord record, string region)
{
    public static string KindOf(IIamEntity entity) => FactsOf(entity).Kind;

    public static JsonObject NameAndId(IIamEntity entity) => new() { [$"{KindOf(entity)}Name"] = entity.Name, [$"{KindOf(entity)}Id"] = FactsOf(entity).Id };

    public static JsonObject Tag(KeyValuePair<string, string> tag) => new() { ["Key"] = tag.Key, ["Value"] = tag.Value };

    public static JsonArray? TagsOf(IIamEntity entity) => entity.Tags is { } tags ? Members.Array(tags.Select(Tag)) : null;

    public static JsonObject Describe(User user, AccessKey key) =>
        new()
        {
            ["UserName"] = user.Name,
            ["AccessKeyId"] = key.Id,
            ["Status"] = key.IsDisabled ? "Inactive" : "Active",
            ["CreateDate"] = key.Created.ToUnixTimeSeconds(),
        };

    public static JsonObject Describe(ManagedPolicy policy, PolicyVersion version, bool withDocument = false) =>
        new()
        {
            ["VersionId"] = version.Id,
            ["IsDefaultVersion"] = version.Id == policy.DefaultVersion,
            ["CreateDate"] = version.Created.ToUnixTimeSeconds(),
            ["Document"] = withDocument ? Uri.EscapeDataString(version.Document) : null,
        };

    public static JsonObject DescribeInlinePolicy(IPolicyHolder holder, string name) =>
        Array.Find(holder.Policies, policy => policy.Name == name) is { } inline
            ? new()
            {
                [$"{KindOf(holder)}Name"] = holder.Name,
                ["PolicyName"] = name,
                ["PolicyDocument"] = Uri.EscapeDataString(inline.Document),
            }
            : throw IdentityException.Missing($"The policy with name {name} cannot be found.");

    public static JsonObject DescribeProvider(OidcProvider provider) =>
        new()
        {
            // AWS omits "https://". Keep it if there is a port, or Terraform would recreate the provider in each run.
            ["Url"] = provider.Name.Contains(':', StringComparison.Ordinal) ? provider.Url : provider.Name,
            ["ClientIDList"] = Members.TextArray(provider.Audiences),
            ["ThumbprintList"] = Members.TextArray(provider.Thumbprints),
            ["CreateDate"] = provider.Created.ToUnixTimeSeconds(),
            ["Tags"] = TagsOf(provider),
        };

    public string ArnOf(IIamEntity entity) => Partitions.ToShown(entity.Arn, region);

    /// <summary>Writes a user, group, role or managed policy as lists show it.</summary>
    public JsonObject Describe(IIamEntity entity)
    {
        var shown = NameAndId(entity);
        shown["Path"] = entity.Path ?? "/";
        shown["Arn"] = ArnOf(entity);
        shown["CreateDate"] = FactsOf(entity).Created.ToUnixTimeSeconds();
        if (entity is Role role)
        {
            shown["AssumeRolePolicyDocument"] = Uri.EscapeDataString(record.Show(role.Trust, role.TrustedIds, region));
            shown["Description"] = role.Description;
            shown["MaxSessionDuration"] = role.LongestSession;
        }
        else if (entity is ManagedPolicy policy)
        {
            shown["Description"] = policy.Description;
            shown["DefaultVersionId"] = policy.DefaultVersion;
            shown["IsAttachable"] = true;
            shown["AttachmentCount"] = record.HoldersOf(policy.Arn).Count();
            shown["PermissionsBoundaryUsageCount"] = 0;
            shown["UpdateDate"] = policy.Versions[^1].Created.ToUnixTimeSeconds();
        }

        return shown;
    }

    public JsonObject DescribeWithTags(IIamEntity entity)
    {
        var shown = Describe(entity);
        shown["Tags"] = TagsOf(entity);
        return shown;
    }

    private static (string Kind, string Id, DateTimeOffset Created) FactsOf(IIamEntity entity) =>
        entity switch
        {
            User user => ("User", user.Id, user.Created),
            Role role => ("Role", role.Id, role.Created),
            ManagedPolicy policy => ("Policy", policy.Id, policy.Created),
            _ => ("Group", DeriveGroupId(entity.Arn), ((Group)entity).Created ?? DateTimeOffset.UnixEpoch),
        };

    // Groups have no stored id, because no policy can name a group. So derive a stable id from the ARN.
    private static string DeriveGroupId(string arn) => "AGPA" + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(arn)), 0, 8);
}
