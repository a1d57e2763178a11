using Strongroom.Aws.Policies;

namespace Strongroom.Kms.Access;

/// <summary>
/// ListKeyAccess, which AWS does not have: the keys of the account and region for which one user or role has permissions, or whose policy or grants
/// name it. Each key needs the permissions that <see cref="KeyAccessReport"/> needs for a complete answer.
/// </summary>
internal sealed class PrincipalAccessReport(KmsState state, KeyAccess access)
{
    // Each key takes about a hundred decisions.
    private const int MaxChecked = 1000;

    public Task<JsonObject> ListAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require(KeyAccessReport.Permission, "*");
        call.Rights.Require("kms:ListKeys", "*");
        var type = call.Input.Text("PrincipalType");
        var name = call.Input.Text("PrincipalName");
        var wantsRole = type == "Role";
        var ofType = call.Rights.CallersOf(call.Caller.AccountId, []).Where(entry => entry.IsAnySession == wantsRole);
        var principal = ofType.FirstOrDefault(entry => entry.Caller.PrincipalArn.Split('/')[^1] == name);
        if (principal.Caller is null)
        {
            throw KmsErrors.NotFound($"{type} '{name}' does not exist");
        }

        return KeyAccessReport.RunUnderLockAsync(() => List(call, principal, cancel), cancel);
    }

    // Whether a name means this caller, or any session of its role. A session is named ROLE-ID:SESSION-NAME.
    private static bool IsNameOf(string name, Caller caller) => caller.Is(name) || name.Split(':')[0] == caller.PrincipalId;

    private JsonObject List(AwsCall call, (Caller Caller, bool IsAnySession) principal, CancellationToken cancel)
    {
        var caller = principal.Caller;
        var account = call.Caller.AccountId;
        var seesAliases = call.Rights.Decide("kms:ListAliases", "*") == Decision.Allowed;
        var hasClients = state.Kmip.Clients.Any(client => client.UserId == caller.UserId);
        var seesClients = call.Rights.Decide("kms:ListKmipClients", "*") == Decision.Allowed;
        var all = state.IndexOf(call.Region, account).Keys.Copy().Select(state.WithoutExpired).ToArray();
        var visible = Array.FindAll(all, key => access.AllowsReport(call, key));

        // Only MaxChecked keys are checked, so those that name the principal come first.
        var ordered =
            from key in visible
            let view = KeyView.Of(state, key)
            let inPolicy = key.Policy.Principals.Any(name => IsNameOf(name, caller))
            let inGrant = view.Grants.ById.Values.Any(grant => IsNameOf(grant.GranteeId ?? grant.Grantee, caller))
            let alias = seesAliases ? view.Aliases.Min : null
            orderby inPolicy || inGrant descending, alias ?? key.Arn
            select (View: view, InPolicy: inPolicy, InGrant: inGrant);
        var entries =
            from candidate in ordered.Take(MaxChecked)
            let isNamed = candidate.InPolicy || candidate.InGrant
            let permissions = FindPermissions(candidate.View, isNamed)
            where isNamed || permissions.Length > 0
            select new JsonObject
            {
                ["KeyArn"] = candidate.View.Key.Arn,
                ["Alias"] = seesAliases ? candidate.View.Aliases.Min : null,
                ["IsInPolicy"] = candidate.InPolicy,
                ["IsInGrant"] = candidate.InGrant,
                ["Access"] = KeyAccessReport.Show(permissions),
            };
        return new JsonObject
        {
            ["Keys"] = Members.Array(entries.Select(Members.Compact)),
            ["Hidden"] = all.Length - visible.Length,
            ["Unchecked"] = Math.Max(0, visible.Length - MaxChecked),
        };

        bool IsPrincipal((Caller Caller, bool IsAnySession) other) => other.Caller.PrincipalId == caller.PrincipalId;

        KeyPermission[] FindPermissions(KeyView view, bool isNamed)
        {
            var permissions = new KeyPermissions(call, access, view);
            var callers = isNamed ? call.Rights.CallersOf(account, permissions.NamedPrincipals).Where(IsPrincipal) : [principal];
            var ofClients = hasClients && seesClients ? permissions.ListForKmipClients(state.Kmip) : [];
            return KeyAccessReport.OmitRedundantSessions([
                .. permissions.ListForCallers(callers, cancel),
                .. ofClients.Where(entry => entry.Principal == Partitions.ToShown(caller.Arn, call.Region)),
            ]);
        }
    }
}
