using System.Globalization;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Identities;

/// <summary>One attempt to run an operation. Its properties find the entities that the input names, or throw <see cref="IdentityException"/>.</summary>
internal sealed record IdentityCall(IdentityRecord All, IdentityOperation Operation, DateTimeOffset Now, Dictionary<string, string> Output)
{
    /// <summary>With this member, a user, group or role is deleted only if it has no keys, policies or memberships.</summary>
    public const string OnlyIfEmpty = "OnlyIfEmpty";

    public string Account => All.ResolveAccount(Operation.Account);

    public User User => All.FindUser(Account, this["UserName"]);

    public Group Group => All.FindGroup(Account, this["GroupName"]);

    public Role Role => All.FindRole(Account, this["RoleName"]);

    public ManagedPolicy Policy => All.FindManagedPolicy(Account, Optional("PolicyArn") ?? $"arn:aws:iam::{Account}:policy{Path}{this["PolicyName"]}");

    public OidcProvider Provider => All.FindProvider(Account, Optional("OpenIDConnectProviderArn") ?? OidcProvider.ArnOf(Account, this["Url"]));

    public string Path => Optional("Path") ?? "/";

    public int? MaxSession => Optional("MaxSessionDuration") is { } seconds ? int.Parse(seconds, CultureInfo.InvariantCulture) : null;

    // The caller's permission is for a user, so the key must be one of that user's.
    public string KeyId =>
        Optional("UserName") is null || User.Keys.Any(key => key.Id == this["AccessKeyId"])
            ? this["AccessKeyId"]
            : throw IdentityException.Missing($"The Access Key with id {this["AccessKeyId"]} cannot be found.");

    public string this[string member] => Optional(member) ?? throw IdentityException.Invalid($"{Operation.Name} needs {member}.");

    public string? Optional(string member) => Operation.Input.GetValueOrDefault(member);

    public string[] Texts(string member) => [.. ParseJsonArray(member).Select(item => (string)item!).Distinct()];

    /// <summary>Runs an operation's next step with the same input, on the changed record.</summary>
    public IdentityRecord Then(IdentityRecord changed, Func<IdentityCall, IdentityRecord> next) => next(this with { All = changed });

    public IdentityRecord With(IIamEntity changed) => All.With(changed);

    public UserPolicy[] PutPolicy(UserPolicy[] policies, string owner) =>
        IdentityChanges.AddPolicy(policies, new UserPolicy(this["PolicyName"], this["PolicyDocument"]), owner);

    public UserPolicy[] DeletePolicy(UserPolicy[] policies) => IdentityChanges.RemovePolicy(policies, this["PolicyName"]);

    public IdentityRecord Tag(IIamEntity entity)
    {
        var newTags = TagSet.ReadFrom(ParseJsonArray("Tags"));
        return All.WithTags(entity, TagSet.Add(entity.Tags, newTags));
    }

    public IdentityRecord Untag(IIamEntity entity) => All.WithTags(entity, TagSet.Remove(entity.Tags, Texts("TagKeys")));

    /// <summary>Returns the holder. Throws if the call has the flag OnlyIfEmpty and the holder is not empty.</summary>
    public T RequireDeletable<T>(T holder)
        where T : IPolicyHolder
    {
        if (Optional(OnlyIfEmpty) is not null)
        {
            All.RequireEmpty(holder);
        }

        return holder;
    }

    private JsonArray ParseJsonArray(string member) => JsonNode.Parse(Optional(member) ?? "[]")!.AsArray();
}
