using Strongroom.Aws.Policies;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>An operation that a principal can use with a key.</summary>
/// <param name="Through">What gives the permission.</param>
/// <param name="Conditions">Empty if every call is permitted. Otherwise what decides it, in words.</param>
internal sealed record KeyPermission(string Principal, string Through, string Operation, string Conditions);

/// <summary>Finds out who can use a key, by asking <see cref="KeyAccess"/> for each caller and operation.</summary>
/// <param name="asking">The call that asks. Its time and region apply.</param>
internal sealed class KeyPermissions(AwsCall asking, KmsState state, KeyAccess access, KeyView view)
{
    private const string ByPolicies = "Policies",
        ByGrant = "A grant";
    private const int MaxConditions = 10;
    private const Known Facts = Known.Arn | Known.Resource | Known.Alias;
    private readonly KeyRecord _key = view.Key.Record;
    private readonly KeyView _withoutGrants = view with { Grants = KeyGrants.None };

    /// <summary>Lists the permissions of the key's own account. A role's session is listed only where it differs from the role.</summary>
    public List<KeyPermission> OfOwnAccount(CancellationToken cancel)
    {
        var named = ResourcePolicy.Parse(_key.Policy, ResourcePolicy.MaxKeyPolicyLength).Principals.Concat(view.Grants.ByGrantee.Keys);
        var rules = OperationRule.For(_key).ToArray();
        var (found, ofRoles) = (new List<KeyPermission>(), new Dictionary<(string, string), KeyPermission?>());
        foreach (var (caller, isAnySession) in asking.Rights.CallersOf(_key.Account, named))
        {
            cancel.ThrowIfCancellationRequested();
            var (call, name) = (CallOf(caller), Shown(isAnySession ? caller.RoleArn! : caller.Arn));
            foreach (var rule in rules)
            {
                var own = Find(call, name, rule, isAnySession ? Facts : Facts | Known.Session);
                if (isAnySession)
                {
                    ofRoles[(caller.RoleArn!, rule.Operation)] = own;
                }
                else if (caller.RoleArn is { } role && ofRoles[(role, rule.Operation)] is { } ofRole)
                {
                    own =
                        own is null ? new(name, KeyAccessReport.Excepted, rule.Operation, "")
                        : own.Conditions == ofRole.Conditions ? null
                        : own;
                }

                found.AddRange(own is null ? [] : [own]);
            }
        }

        found.AddRange(OfKmipClients());
        return found;
    }

    /// <summary>Lists the most that callers of other accounts could get. Their own policies decide the rest, and are not shown.</summary>
    public IEnumerable<KeyPermission> OfOtherAccounts()
    {
        var actions = OperationRule.For(_key).Where(rule => rule.OtherAccounts).Select(rule => rule.Action);
        var byPolicy = ResourcePolicy.Parse(_key.Policy, ResourcePolicy.MaxKeyPolicyLength).FindOutsiders(_key.Account, actions);
        var byGrants =
            from grant in view.Grants.ById.Values
            where grant.Grantee.Split(':').ElementAtOrDefault(4) != _key.Account
            from operation in grant.Operations
            select new KeyPermission(Shown(grant.Grantee), ByGrant, operation, "");
        return byPolicy.Select(one => new KeyPermission(one.Principal, ByPolicies, one.Action.Split(':')[1], "")).Concat(byGrants).Distinct();
    }

    private static string? Describe(GrantRecord grant) =>
        (grant.ContextEquals ?? grant.ContextSubset) is { Count: > 0 } wanted
            ? $"if the encryption context {(grant.ContextEquals is null ? "contains" : "is")} {string.Join(", ", wanted.Select(entry => $"{entry.Key}={entry.Value}").Order(StringComparer.Ordinal))}"
            : null;

    private KeyPermission? Find(AwsCall call, string principal, OperationRule rule, Known known)
    {
        // Only conditions can tell the names of a key apart.
        var needsValues = call.Rights.NeedsValues || view.Key.Policy.NeedsValues;
        string?[] names = rule.TakesAlias && needsValues ? [null, .. view.Aliases] : [null];
        var (best, worst) = (new Outlook(known, rule.Action), new Outlook(known, rule.Action, IsWorst: true));
        var possible = Array.FindAll(names, name => Allows(view, name, best));
        if (possible is [])
        {
            return null;
        }

        var open = Array.FindAll(possible, name => !Allows(view, name, worst));
        var through = Array.Exists(possible, name => Allows(_withoutGrants, name, open is [] ? worst : best)) ? ByPolicies : ByGrant;
        string[] byName =
            possible.Length == names.Length ? [] : [$"only if the call names the key by {string.Join(" or ", possible.Select(name => name ?? "its id"))}"];
        string[] words = [.. byName, .. open.SelectMany(DescribeOpen).Distinct().Order(StringComparer.Ordinal)];
        var more = words.Length > MaxConditions ? $"; and {words.Length - MaxConditions} more conditions" : "";
        return new(principal, through, rule.Operation, string.Join("; ", words.Take(MaxConditions)) + more);

        bool Allows(KeyView seen, string? alias, Outlook outlook) => access.Forecast(call, rule.Operation, seen, alias, outlook) is null;

        string[] DescribeOpen(string? alias)
        {
            _ = Allows(view, alias, best); // sets the values of the condition keys
            var request = new PolicyRequest(rule.Action, view.Key.Arn, call.Rights.Context);
            var grants = ((string[])[call.Caller.Arn, call.Caller.PrincipalArn, $"arn:aws:iam::{_key.Account}:root"])
                .SelectMany(view.Grants.Of)
                .Where(grant => rule.Usage is not null && grant.Operations.Contains(rule.Operation) && GrantRules.IsFor(grant, call.Caller));
            return
            [
                .. call.Rights.DescribeOpen(best, request),
                .. view.Key.Policy.DescribeOpen(call.Caller, best, request),
                .. grants.Select(Describe).OfType<string>(),
            ];
        }
    }

    // A client makes its new objects under its own key, and reads the objects of its scope under theirs.
    private IEnumerable<KeyPermission> OfKmipClients()
    {
        var clients = state.Kmip.Clients.Where(client => (client.Account, client.Region) == (_key.Account, _key.Region) && client.HasUser(asking)).ToArray();
        var scopes = clients is [] ? [] : state.Kmip.Objects.Where(one => one.Key == _key.Id).Select(one => one.Scope).ToHashSet();
        return from client in clients
            from operation in client.Key == _key.Id ? ["Decrypt", "GenerateDataKey"]
            : scopes.Contains(client.Place) ? ["Decrypt"]
            : Array.Empty<string>()
            where !access.IsDeniedToKmip(CallOf(new(client.Account, client.UserArn, client.UserId)), operation, view, new(Facts | Known.Session))
            select new KeyPermission(
                Shown(client.UserArn),
                $"The KMIP client {client.Name}",
                operation,
                $"only for the KMIP objects of the scope {client.Scope}, as the user's policies allow"
            );
    }

    private AwsCall CallOf(Caller caller) => new("", [], caller, asking.Region, "") { Rights = asking.Rights.Of(caller) };

    private string Shown(string arn) => Partitions.Shown(arn, asking.Region);
}
