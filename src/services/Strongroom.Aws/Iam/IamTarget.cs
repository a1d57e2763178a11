using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Iam;

/// <summary>The resource on which a call of IAM is authorised, in the API and in the console.</summary>
/// <param name="Arn">* for a list of all entities.</param>
/// <param name="Entity">Null if it does not exist, or if the call creates it.</param>
internal sealed record IamTarget(string Arn, IIamEntity? Entity)
{
    // Returns the first entity that the input names, in the order below. So AddUserToGroup is authorised on the
    // group, and AttachRolePolicy on the role.
    public static IamTarget Of(AwsCall call, IdentityRecord record)
    {
        var account = call.Caller.AccountId;
        var input = call.Input;
        return ByName("Group", "group", record.AllGroups())
            ?? ByName("Role", "role", record.AllRoles())
            ?? ByName("User", "user", record.Users)
            ?? ByName("Policy", "policy", [])
            ?? ByArn("PolicyArn", record.AllManagedPolicies())
            ?? ByArn("OpenIDConnectProviderArn", record.AllProviders())
            ?? ByAccessKey()
            ?? new(input.OptionalText("Url") is { } url ? OidcProvider.ArnOf(account, url) : "*", Entity: null);

        IamTarget? ByName(string kind, string arnType, IEnumerable<IIamEntity> candidates)
        {
            if (input.OptionalText($"{kind}Name") is not { } name)
            {
                return null;
            }

            if (call.Operation != $"Create{kind}" && candidates.FirstOrDefault(item => item.Account == account && item.Name == name) is { } existing)
            {
                return new(existing.Arn, existing);
            }

            return new($"arn:aws:iam::{account}:{arnType}{input.OptionalText("Path") ?? "/"}{name}", Entity: null);
        }

        IamTarget? ByAccessKey() => input.OptionalText("AccessKeyId") is { } id && record.FindOwner(account, id) is { } owner ? new(owner.Arn, owner) : null;

        IamTarget? ByArn(string member, IEnumerable<IIamEntity> candidates) =>
            input.OptionalText(member) is { } arn
                ? new(arn, candidates.FirstOrDefault(item => item.Account == account && item.Arn == Partitions.ToStored(arn)))
                : null;
    }

    /// <summary>Sets the request's condition keys, and returns the ARN that the caller's policies must allow.</summary>
    public static string Prepare(AwsCall call, IdentityRecord record)
    {
        var target = Of(call, record);
        var context = call.Rights.Context;
        context.SetTags(target.Entity, TagSet.Add(tags: null, TagSet.ReadFrom(call.Input["Tags"])));
        context["aws:TagKeys"] = [.. context["aws:TagKeys"], .. call.Input.Texts("TagKeys")];
        context["iam:PolicyARN"] = call.Input.OptionalText("PolicyArn") is { } arn ? [Partitions.ToStored(arn)] : [];
        return target.Arn;
    }
}
