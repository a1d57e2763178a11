using Strongroom.Aws.Policies;
using Strongroom.Files;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>DescribeKeyAccess, which AWS does not have: who can use a key, and who would gain or lose by a change. It changes nothing.</summary>
internal sealed class KeyAccessReport(KmsState state, KeyAccess access)
{
    /// <summary>Callers need this permission, and kms:GetKeyPolicy for the key.</summary>
    public const string Permission = "iam:SimulatePrincipalPolicy";

    // In place of what gives a permission: the role has it, but this one session does not.
    private const string Excepted = "Denied to this session";
    private const int MaxConditionsLength = 2000;

    // A report's time grows with the number of users. So reports run one at a time, on threads that other calls don't need.
    private static readonly SemaphoreSlim ReportLock = new(1);

    public async Task<JsonObject> DescribeAsync(AwsCall call, CancellationToken cancel)
    {
        var current = KeyView.Of(state, access.RequireForReport(call));
        var isPaged = call.Input.ContainsKey("Limit");
        var needsPage = call.Input.ContainsKey("Offset") || call.Input.ContainsKey("Text");
        if ((needsPage && !isPaged) || (isPaged && call.Input.ContainsKey("Change")))
        {
            throw KmsErrors.Invalid("Offset and Text need Limit. Limit can't be combined with Change.");
        }

        var seesGrants = access.Allows(call with { Rights = call.Rights.ForOtherResource() }, "ListGrants", current.Key);
        var seesClients = call.Rights.ForOtherResource().Decide("kms:ListKmipClients", "*") == Decision.Allowed;
        string?[] missingOrNull = [seesGrants ? null : "kms:ListGrants", seesClients ? null : "kms:ListKmipClients"];
        var missingPermissions = missingOrNull.OfType<string>().ToArray();
        current = seesGrants ? current : current with { Grants = KeyGrants.None };
        var proposed = call.Input["Change"] is JsonObject change ? WithChange(call, current, change) : current;
        return await RunUnderLockAsync(() => Describe(call, current, proposed, missingPermissions, cancel), cancel);
    }

    public static async Task<T> RunUnderLockAsync<T>(Func<T> report, CancellationToken cancel)
    {
        await ReportLock.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(ReportLock);
        return await Task.Factory.StartNew(report, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static KeyView WithChange(AwsCall call, KeyView view, JsonObject change)
    {
        var key = view.Key.Record;
        if (change.OptionalText("Policy") is { } policy)
        {
            var input = new JsonObject { ["Policy"] = policy, ["BypassPolicyLockoutSafetyCheck"] = true };
            key = KeyPolicies.Apply(call with { Input = input }, key);
        }

        Tag[] added = [.. (change["Tags"] as JsonArray ?? []).OfType<JsonObject>().Select(tag => new Tag(tag.Text("TagKey"), tag.Text("TagValue")))];
        var droppedKeys = change.Texts("TagKeys").Concat(added.Select(tag => tag.Key)).ToHashSet();
        Tag[] tags = [.. key.Tags.Where(tag => !droppedKeys.Contains(tag.Key)), .. added];

        var aliases = view.Aliases.Remove(change.OptionalText("RemovedAlias") ?? "");
        var grants = view.Grants.Without(change.OptionalText("RevokedGrant") ?? "");
        return new(
            new KnownKey(key with { Tags = tags }),
            change.OptionalText("AddedAlias") is { } alias ? aliases.Add(alias) : aliases,
            change["Grant"] is JsonObject grant ? grants.With(CreateProposedGrant(call, key, grant)) : grants
        );
    }

    private static GrantRecord CreateProposedGrant(AwsCall call, KeyRecord key, JsonObject input)
    {
        var grantee = Partitions.ToStored(input.Text("GranteePrincipal"));
        var (contextEquals, contextSubset) = GrantConstraint.Read(input);
        return new(key.Region, key.Id, "proposed", grantee, input.Texts("Operations"), key.Account, default)
        {
            ContextEquals = contextEquals,
            ContextSubset = contextSubset,
            GranteeId = call.Rights.IdOf(grantee),
        };
    }

    public static JsonArray Show(IEnumerable<KeyPermission> permissions)
    {
        var rows =
            from permission in permissions
            group permission.Operation by (permission.Principal, permission.Through, permission.Conditions) into actions
            orderby actions.Key.Principal, actions.Key.Conditions
            select new JsonObject
            {
                ["Principal"] = actions.Key.Principal,
                ["Through"] = actions.Key.Through,
                ["Actions"] = Members.TextArray(actions.Distinct().Order(StringComparer.Ordinal)),
                ["Conditions"] = actions.Key.Conditions is "" ? null : Shorten(actions.Key.Conditions),
            };
        return Members.Array(rows.Select(Members.Compact));
    }

    private static string Shorten(string conditions) =>
        conditions.Length > MaxConditionsLength ? $"{conditions[..MaxConditionsLength]}… and more conditions" : conditions;

    // Returns the permissions in `first` that `second` does not cover. A permission is covered by an unconditional
    // one (basis ""), or by one with the same basis.
    private static KeyPermission[] OnlyInFirst(KeyPermission[] first, KeyPermission[] second)
    {
        var inSecond = second.Select(entry => (entry.Principal, entry.Operation, entry.Basis)).ToHashSet();
        return OmitRedundantSessions([.. first.Where(IsNew)]);

        bool IsNew(KeyPermission permission) =>
            !inSecond.Contains((permission.Principal, permission.Operation, ""))
            && !inSecond.Contains((permission.Principal, permission.Operation, permission.Basis));
    }

    /// <summary>Omits a named session's permission if its role has the same one, with the same conditions.</summary>
    public static KeyPermission[] OmitRedundantSessions(KeyPermission[] permissions)
    {
        var granted = permissions.Select(entry => (entry.Principal, entry.Operation, entry.Basis)).ToHashSet();
        return Array.FindAll(permissions, entry => entry.Role is null || !granted.Contains((entry.Role, entry.Operation, entry.Basis)));
    }

    // Warns of ways to use the key that the list of permissions does not show.
    private static IEnumerable<string> ListWarnings(KeyRecord key, KeyPermission[] permissions)
    {
        if (key.IsMultiRegion)
        {
            yield return "This is a multi-Region key. Each replica has its own policy and grants, and opens the same ciphertexts. Check the key in each of its regions.";
        }

        if (Array.Exists(permissions, entry => entry.Role is not null || entry.Principal.Contains(":role/", StringComparison.Ordinal)))
        {
            yield return "Each caller whom a listed role trusts can get its permissions, and can choose the name of the session. Check the role's trust policy.";
        }
    }

    // Lists the operations that a role may use, but that are denied to one of its named sessions.
    private static IEnumerable<KeyPermission> FindDeniedToSessions(KeyPermission[] permissions, IEnumerable<Caller> sessions, string region)
    {
        var operationsOf = permissions.ToLookup(entry => entry.Principal, entry => entry.Operation);
        return from session in sessions
            let name = Partitions.ToShown(session.Arn, region)
            let role = Partitions.ToShown(session.RoleArn!, region)
            from operation in operationsOf[role].Except(operationsOf[name])
            select new KeyPermission(name, Excepted, operation, Conditions: "", Basis: "");
    }

    private JsonObject Describe(AwsCall call, KeyView current, KeyView next, string[] missingPermissions, CancellationToken cancel)
    {
        var proposed = new KeyPermissions(call, access, next);
        var hasChange = !ReferenceEquals(current, next);
        var existing = hasChange ? new(call, access, current) : proposed;
        var callers = call.Rights.CallersOf(current.Key.Record.Account, proposed.NamedPrincipals.Concat(existing.NamedPrincipals)).ToArray();
        var page = call.Input.ContainsKey("Limit") ? AccessPage.Of(call, proposed, callers, OfClients(proposed)) : null;
        var shownCallers = page?.Callers ?? callers;
        var sessions = shownCallers.Where(entry => entry is { IsAnySession: false, Caller.RoleArn: not null }).Select(entry => entry.Caller);
        var ownAccount = page is null ? OfOwnAccount(proposed) : [.. proposed.ListForCallers(page.Callers, cancel), .. page.OfClients];
        var otherAccounts = proposed.ListForOtherAccounts().ToArray();
        var report = new JsonObject
        {
            ["KeyArn"] = current.Key.Arn,
            ["KeyState"] = state.StateOf(current.Key.Record).ToString(),
            ["Access"] = Show(OmitRedundantSessions(ownAccount).Concat(FindDeniedToSessions(ownAccount, sessions, call.Region))),
            ["OtherAccounts"] = Show(otherAccounts),
            ["DeletedPrincipals"] = Members.Array(DeletedPrincipal.AllIn(call, next.Key.Record).Select(entry => entry.Show(call.Region))),
            ["IsPublic"] = next.Key.Policy.IsPublic,
            ["Notes"] = Members.TextArray(ListWarnings(current.Key.Record, ownAccount)),
            ["MissingPermissions"] = Members.TextArray(missingPermissions),
        };
        if (page is not null)
        {
            report["Count"] = page.Count;
        }

        if (hasChange)
        {
            KeyPermission[] before = [.. OfOwnAccount(existing), .. existing.ListForOtherAccounts()];
            KeyPermission[] after = [.. ownAccount, .. otherAccounts];
            report["Gains"] = Show(OnlyInFirst(after, before));
            report["Losses"] = Show(OnlyInFirst(before, after));
            RequestConditions.AddRequest(call, "PutKeyPolicy");
            report["LocksOut"] =
                current.Key.Record.Policy != next.Key.Record.Policy
                && !KeyPolicies.CanChange(call, next.Key.Record, ResourcePolicy.Parse(next.Key.Record.Policy, ResourcePolicy.MaxKeyPolicyLength));
        }

        return report;

        KeyPermission[] OfOwnAccount(KeyPermissions permissions) => [.. permissions.ListForCallers(callers, cancel), .. OfClients(permissions)];

        KeyPermission[] OfClients(KeyPermissions permissions) =>
            missingPermissions.Contains("kms:ListKmipClients") ? [] : [.. permissions.ListForKmipClients(state.Kmip)];
    }
}
