using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Sts;

/// <summary>The operation AssumeRole. The role's trust policy and the caller's own policies decide whether the caller may assume the role.</summary>
internal sealed class RoleSessions(SessionTokens sessions, TimeProvider time)
{
    private const string Action = "sts:AssumeRole";

    // These parameters would change the session, but this server does not support them. So it must refuse them instead of ignoring them.
    private static readonly string[] Unsupported = ["SerialNumber", "TokenCode", "SourceIdentity", "ProvidedContexts.member.1.ProviderArn"];

    /// <param name="rights">What the caller's own policies allow, with the request's condition keys.</param>
    /// <exception cref="StsException">The caller is not authorised, or the request is not valid.</exception>
    public JsonObject AssumeRole(Authentication.Authenticated caller, Dictionary<string, string> parameters, CallerRights rights)
    {
        var request = new RoleRequest(parameters);
        if (Array.Find(Unsupported, parameters.ContainsKey) is { } unsupported)
        {
            throw RoleRequest.Invalid($"{unsupported.Split('.')[0]} is not supported by this server.");
        }

        request.SetTags(TagSet.ReadFrom(request.ListParameters["Tags"]), request.ListParameters.Texts("TransitiveTagKeys"), caller.Caller.Scope);
        if (parameters.TryGetValue("ExternalId", out var external))
        {
            rights.Context["sts:ExternalId"] = [external];
        }

        var role = Authorize(caller, request, rights);
        if (caller.AccessKeyId == ConsoleCredentials.ParentKeyId)
        {
            throw StsException.Denied("Credentials from the console can't assume a role.");
        }

        var now = time.GetUtcNow();
        var lifetime = request.ReadLifetime(role, isChained: caller.Caller.RoleArn is not null);
        var firstCaller = caller.Caller.TakenOnBy ?? caller.Caller.Arn;
        var scope = request.BuildScope(caller.Identities.Record, role, claims: null);
        var issued = sessions.Issue(caller.AccessKeyId, now, lifetime, role.Id, request.Name, firstCaller, scope);
        return ToResponse(issued, role, Partitions.Of(caller.Region));
    }

    public static Caller CallerOf(Role role, string session) =>
        new(role.Account, $"arn:aws:sts::{role.Account}:assumed-role/{role.Name}/{session}", $"{role.Id}:{session}") { RoleArn = role.Arn };

    public static JsonObject ToResponse((SessionTokens.Session Session, string Token) issued, Role role, string partition)
    {
        var caller = CallerOf(role, issued.Session.Name!);
        var arnAfterPartition = caller.Arn.Split(':', 3)[2];
        var answer = new JsonObject
        {
            ["Credentials"] = StsProtocol.DescribeCredentials(issued.Session, issued.Token),
            ["AssumedRoleUser"] = new JsonObject { ["AssumedRoleId"] = caller.UserId, ["Arn"] = $"arn:{partition}:{arnAfterPartition}" },
            ["PackedPolicySize"] = issued.Session.Scope is { } scope ? JsonValue.Create(RoleRequest.PackedSize(scope)) : null,
        };
        return Members.Compact(answer);
    }

    private static Role Authorize(Authentication.Authenticated signer, RoleRequest request, CallerRights rights)
    {
        var role = request.FindRole(signer.Identities.Record) ?? throw Denied(Action);
        request.AddConditionKeys(rights.Context, role);
        foreach (var action in request.RequiredActions(Action))
        {
            var byOwnPolicies = rights.Decide(action, Partitions.ToShown(role.Arn, signer.Region));
            var byTrust = role.ReadTrust().Decide(signer.Caller, new PolicyRequest(action, request.Arn, rights.Context));
            if (!byTrust.Allows(byOwnPolicies, isSameAccount: role.Account == signer.Caller.AccountId))
            {
                throw Denied(action);
            }

            if (action == RoleRequest.TagSession && !role.HasCurrentTrust)
            {
                throw Denied(action, $" because {Role.OutdatedTrustMessage}");
            }
        }

        return role;

        StsException Denied(string action, string reason = "") =>
            StsException.Denied(
                $"User: {Partitions.ToShown(signer.Caller.Arn, signer.Region)} is not authorized to perform: {action} on resource: {request.Arn}{reason}"
            );
    }
}
