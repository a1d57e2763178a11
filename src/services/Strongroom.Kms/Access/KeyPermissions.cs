using Strongroom.Aws.Policies;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>Finds out who can use a key, by asking <see cref="KeyAccess"/> for each caller and operation.</summary>
/// <param name="asking">The call that asks. Its time and region apply.</param>
internal sealed class KeyPermissions(AwsCall asking, KeyAccess access, KeyView view)
{
    private const string ByPolicies = "Policies";
    private const string ByGrant = "A grant";
    public const Known KnownKeyFacts = Known.Arn | Known.Resource | Known.Alias;
    private readonly GrantSummary _grants = GrantSummary.Of(view.Grants);
    private readonly OperationRule[] _rules = OperationRule.For(view.Key.Record);
    private readonly KeyView _view = view with { Grants = GrantSummary.Of(view.Grants).Grants };

    /// <summary>The principals that the key's policy and grants name.</summary>
    public IEnumerable<string> NamedPrincipals => StoredPolicy.Principals.Concat(_view.Grants.ByGrantee.Keys);

    private KeyRecord Key => _view.Key.Record;

    // With the principals' ARNs in place of their ids.
    private ResourcePolicy StoredPolicy => ResourcePolicy.Parse(Key.Policy, ResourcePolicy.MaxKeyPolicyLength);

    public List<KeyPermission> ListForCallers(IEnumerable<(Caller Caller, bool IsAnySession)> callers, CancellationToken cancel)
    {
        List<KeyPermission> permissions = [];
        foreach (var (caller, isAnySession) in callers)
        {
            cancel.ThrowIfCancellationRequested();
            var name = ArnInPartition(isAnySession ? caller.RoleArn! : caller.Arn);
            var role = isAnySession || caller.RoleArn is null ? null : ArnInPartition(caller.RoleArn);
            var found = FindPermissions(caller, _rules, KnownRequestParts(isAnySession));
            permissions.AddRange(found.Select(permission => permission with { Principal = name, Role = role }));
        }

        return permissions;
    }

    /// <summary>Whether <see cref="ListForCallers"/> would find a permission for this caller.</summary>
    public bool HasAny(Caller caller, bool isAnySession)
    {
        var known = KnownRequestParts(isAnySession);
        var candidates = access.FindPossibleOperations(SimulateCall(caller), _rules, _view, known);
        return Array.Exists(candidates, rule =>
        {
            var call = SimulateCall(caller);
            var outlook = new Outlook(known, rule.Action);
            bool IsPossible(string? alias) => access.Forecast(call, rule.Operation, _view, alias, outlook) is null;
            return KeyNamesToTry(call, rule).Any(IsPossible) && DescribeExtraLimit(call, rule, ByPolicies) is not null;
        });
    }

    public IEnumerable<KeyPermission> FindCryptoPermissions(Caller caller, bool isAnySession) =>
        FindPermissions(caller, Array.FindAll(_rules, rule => rule.Usage is not null), KnownRequestParts(isAnySession));

    public bool CanChangePolicy(Caller caller, bool isAnySession) =>
        FindPermission(caller, OperationRule.Of("PutKeyPolicy"), KnownRequestParts(isAnySession)) is not null;

    /// <summary>Lists the most that callers of other accounts could get. Their own policies decide the rest, and are not shown.</summary>
    public IEnumerable<KeyPermission> ListForOtherAccounts()
    {
        var deleted = DeletedPrincipal.AllIn(asking, Key).Select(entry => entry.Written).ToHashSet();
        var policy = StoredPolicy;
        var actions = OperationRule.For(Key).Where(rule => rule.OtherAccounts).Select(rule => rule.Action);
        var byPolicy =
            from access in policy.FindOutsiders(Key.Account, actions, _view.Key.Arn)
            where !deleted.Contains(access.Principal)
            select Permission(access.Principal, ByPolicies, access.Action.Split(':')[1], access.Conditions, access.Conditions, access.Denials);
        var byGrants =
            from grant in _view.Grants.ById.Values
            let granteeAccount = grant.Grantee.Split(':').ElementAtOrDefault(4)
            where granteeAccount != Key.Account
            where grant.GranteeId is null || grant.GranteeId == asking.Rights.IdOf(grant.Grantee)
            let constraints = _grants.ConstraintsOf(grant)
            let denials = policy.DenialsForOutsiders(Key.Account, $"kms:{grant.Operations[0]}", _view.Key.Arn)
            select Permission(ArnInPartition(grant.Grantee), ByGrant, grant.Operations[0], constraints.Words, constraints.Hash, denials);
        return byPolicy.Concat(byGrants).Distinct();

        // Reports compare permissions by their basis. It includes the deleted principals that a denial names, because
        // saving the policy applies the denial to any new principal with the same name.
        KeyPermission Permission(string principal, string through, string operation, string words, string basis, string denials)
        {
            var facts = string.Join(", ", DescribeAliasesAndTags(basis + denials));
            var deniedDeleted = string.Join(',', deleted.Where(name => denials.Contains(name, StringComparison.Ordinal)).Order(StringComparer.Ordinal));
            var conditions = facts is "" ? words : $"{words} (the key has {facts})".TrimStart();
            return new(principal, through, operation, conditions, basis + denials + facts + deniedDeleted);
        }
    }

    // Describes the key's aliases and tags, but only if the conditions mention them.
    private IEnumerable<string> DescribeAliasesAndTags(string conditions)
    {
        if (conditions.Contains("Alias", StringComparison.OrdinalIgnoreCase))
        {
            yield return _view.Aliases.IsEmpty ? "no alias" : string.Join(" and ", _view.Aliases);
        }

        if (conditions.Contains("ResourceTag", StringComparison.OrdinalIgnoreCase))
        {
            var tags = Key
                .Tags.Where(tag => conditions.Contains($"ResourceTag/{tag.Key}", StringComparison.OrdinalIgnoreCase))
                .Select(tag => $"the tag {tag.Key}={tag.Value}");
            yield return string.Join(" and ", tags.Order(StringComparer.Ordinal).DefaultIfEmpty("no such tag"));
        }
    }

    /// <summary>KMIP clients create objects under their own key, and decrypt their scope's objects.</summary>
    public IEnumerable<KeyPermission> ListForKmipClients(Kmip.KmipIndex kmip)
    {
        var clients = kmip.Clients.Where(client => (client.Account, client.Region) == (Key.Account, Key.Region) && client.HasUser(asking)).ToArray();
        var scopes = clients is [] ? [] : kmip.Objects.Where(stored => stored.Key == Key.Id).Select(stored => stored.Scope).ToHashSet();
        return from client in clients
            from operation in OperationsOf(client)
            let call = SimulateCall(new(client.Account, client.UserArn, client.UserId))
            let outlook = new Outlook(KnownKeyFacts | Known.Session, $"kms:{operation}")
            where !access.IsDeniedToKmip(call, operation, _view, context: null)
            let denials = DescribeUndecided(call, outlook).SelectMany(texts => texts).Where(IsDenial)
            let words = string.Join("; ", denials.Prepend($"only for the KMIP objects of the scope {client.Scope}, as the user's policies allow"))
            select new KeyPermission(ArnInPartition(client.UserArn), $"The KMIP client {client.Name}", operation, words, client.Name + words);

        string[] OperationsOf(Kmip.KmipClient client)
        {
            if (client.Key == Key.Id)
            {
                return ["Decrypt", "GenerateDataKey"];
            }

            return scopes.Contains(client.FullScope) ? ["Decrypt"] : [];
        }
    }

    public static bool IsDenial(string words) => words.StartsWith("not ", StringComparison.Ordinal);

    private static Known KnownRequestParts(bool isAnySession) => isAnySession ? KnownKeyFacts : KnownKeyFacts | Known.Session;

    private IEnumerable<KeyPermission> FindPermissions(Caller caller, OperationRule[] rules, Known known)
    {
        var possible = access.FindPossibleOperations(SimulateCall(caller), rules, _view, known);
        return possible.Select(rule => FindPermission(caller, rule, known)).OfType<KeyPermission>();
    }

    // A call can name the key by its id or by an alias. Describes which names are allowed. Null if none is.
    private KeyPermission? FindPermission(Caller caller, OperationRule rule, Known known)
    {
        // Each operation needs a new call, because evaluating it stores the values of condition keys in the call.
        var call = SimulateCall(caller);
        var names = KeyNamesToTry(call, rule);
        var allowed = names
            .Select(name => (Name: name ?? "its id", Permission: FindForName(call, rule, name, known)))
            .Where(naming => naming.Permission is not null)
            .ToArray();
        if (allowed is [] || DescribeExtraLimit(call, rule, allowed[0].Permission!.Through) is not { } limit)
        {
            return null;
        }

        var namesByConditions = allowed.GroupBy(naming => naming.Permission!.Conditions, naming => naming.Name).ToArray();
        var only = namesByConditions.Length == 1 ? "only " : "";
        var isSameForAllNames = namesByConditions.Length == 1 && allowed.Length == names.Length;
        var words = isSameForAllNames ? [namesByConditions[0].Key] : namesByConditions.Select(Describe);
        var conditions = string.Join("; ", words.Append(limit).Where(text => text.Length > 0));
        var through = Array.Exists(allowed, naming => naming.Permission!.Through == ByPolicies) ? ByPolicies : ByGrant;
        var basis = conditions + string.Concat(allowed.Select(naming => naming.Permission!.Basis).Distinct());
        return new(Principal: "", through, rule.Operation, conditions, basis);

        string Describe(IGrouping<string, string> group)
        {
            var groupConditions = group.Key is "" ? "" : $", {group.Key}";
            return $"{only}if the call names the key by {string.Join(" or ", group)}{groupConditions}";
        }
    }

    // Returns the permission of a call that names the key by this alias, or by its id if the alias is null.
    // Returns null if the call is refused even in the best case for the unknown condition values.
    private KeyPermission? FindForName(AwsCall call, OperationRule rule, string? alias, Known known)
    {
        var best = new Outlook(known, rule.Action);
        var worst = new Outlook(known, rule.Action, IsWorst: true);
        var forecast = access.PrepareForecasts(call, rule.Operation, _view, alias);
        var isCertain = Allows(_view.Grants, worst);
        if (!isCertain && !Allows(_view.Grants, best))
        {
            return null;
        }

        var through = Allows(KeyGrants.None, isCertain ? worst : best) ? ByPolicies : ByGrant;
        if (isCertain)
        {
            return new(Principal: "", through, rule.Operation, Conditions: "", Basis: "");
        }

        // If something allows the call without a condition, only the denials matter.
        var needsCondition = !Allows(_view.Grants, worst with { IgnoresOpenDenials = true });
        string[] grantees = [call.Caller.Arn, call.Caller.PrincipalArn, $"arn:aws:iam::{Key.Account}:root"];
        var constraints = grantees
            .SelectMany(_view.Grants.ForGrantee)
            .Where(grant => needsCondition && rule.Usage is not null && grant.Operations[0] == rule.Operation && GrantRules.IsFor(grant, call.Caller))
            .Select(_grants.ConstraintsOf)
            .Distinct()
            .ToArray();
        var openConditions = Array.ConvertAll(DescribeUndecided(call, best), source => Array.FindAll(source, words => needsCondition || IsDenial(words)));

        // The decisions are not shown. They only go into the basis, by which two permissions are compared.
        var request = new PolicyRequest(rule.Action, _view.Key.Arn, call.Rights.Context);
        Outlook[] outlooks = needsCondition ? [best, worst with { IgnoresOpenDenials = true }] : [];
        var decisions =
            from outlook in outlooks
            select $"{call.Rights.Forecast(request.Action, request.Resource, outlook)} {_view.Key.Policy.RewriteForForecast(outlook).Decide(call.Caller, request)}";
        var shown = openConditions
            .SelectMany(source => source)
            .Concat(constraints.Select(grant => grant.Words))
            .Where(words => words.Length > 0)
            .Distinct()
            .Order(StringComparer.Ordinal);
        var basis = openConditions.Select(source => string.Join(';', source)).Concat(constraints.Select(grant => grant.Hash)).Concat(decisions);
        return new(Principal: "", through, rule.Operation, string.Join("; ", shown), string.Join('|', basis));

        bool Allows(KeyGrants assumedGrants, Outlook outlook) => forecast(assumedGrants, outlook) is null;
    }

    // Null stands for the key's id. Aliases are tried only if a policy has conditions, which could depend on them.
    private string?[] KeyNamesToTry(AwsCall call, OperationRule rule) =>
        rule.TakesAlias && (call.Rights.NeedsValues || _view.Key.Policy.NeedsValues) ? [null, .. _view.Aliases] : [null];

    // CreateGrant and the alias operations have an extra check. Returns its description, "" if there is no such
    // limit, or null if the check always fails.
    private string? DescribeExtraLimit(AwsCall call, OperationRule rule, string through)
    {
        if (rule.Operation == "CreateGrant" && through == ByGrant)
        {
            return "only within the limits of that grant";
        }

        if (!rule.Operation.EndsWith("Alias", StringComparison.Ordinal) || AllowsAliases(isWorst: true))
        {
            return "";
        }

        return AllowsAliases(isWorst: false) ? "only for the aliases that the caller's own policies allow" : null;

        bool AllowsAliases(bool isWorst) =>
            asking
                .Rights.ForCaller(call.Caller)
                .Forecast(rule.Action, AliasRecord.ArnOf(Key.Region, Key.Account, "alias/any"), new Outlook(Known.None, rule.Action, isWorst))
            == Decision.Allowed;
    }

    // Describes the conditions with unknown values: one list for the caller's policies, and one for the key's policy.
    // Run a forecast on the call first, because that sets the values of the condition keys.
    private string[][] DescribeUndecided(AwsCall call, Outlook outlook)
    {
        var request = new PolicyRequest(outlook.Action!, _view.Key.Arn, call.Rights.Context);
        var ofCaller = call.Rights.DescribeUndecided(outlook, request).Distinct().Order(StringComparer.Ordinal).ToArray();
        var ofKey = _view.Key.Policy.DescribeUndecided(call.Caller, outlook, request).Distinct();
        return [ofCaller, [.. ofKey.Order(StringComparer.Ordinal)]];
    }

    private AwsCall SimulateCall(Caller caller) => new(Operation: "", [], caller, asking.Region, RequestId: "") { Rights = asking.Rights.ForCaller(caller) };

    private string ArnInPartition(string arn) => Partitions.ToShown(arn, asking.Region);
}
