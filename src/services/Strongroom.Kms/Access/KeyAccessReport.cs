using Strongroom.Aws.Policies;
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
        var now = KeyView.Of(state, access.RequireForReport(call));
        if (call.Input.ContainsKey("Limit") ? call.Input.ContainsKey("Change") : call.Input.ContainsKey("Offset") || call.Input.ContainsKey("Text"))
        {
            throw KmsErrors.Invalid("Offset and Text need Limit. Limit can't be combined with Change.");
        }

        string[] hidden =
        [
            .. access.Allows(call with { Rights = call.Rights.ForOtherResource() }, "ListGrants", now.Key) ? [] : (string[])["kms:ListGrants"],
            .. call.Rights.ForOtherResource().Decide("kms:ListKmipClients", "*") == Decision.Allowed ? [] : (string[])["kms:ListKmipClients"],
        ];
        now = hidden.Contains("kms:ListGrants") ? now with { Grants = KeyGrants.None } : now;
        var next = call.Input["Change"] is JsonObject change ? Apply(call, now, change) : now;
        return await RunUnderLockAsync(() => Describe(call, now, next, hidden, cancel), cancel);
    }

    public static async Task<T> RunUnderLockAsync<T>(Func<T> report, CancellationToken cancel)
    {
        await ReportLock.WaitAsync(cancel);
        try
        {
            return await Task.Factory.StartNew(report, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            ReportLock.Release();
        }
    }

    private static KeyView Apply(AwsCall call, KeyView view, JsonObject change)
    {
        var key = view.Key.Record;
        if (change.OptionalText("Policy") is { } policy)
        {
            key = KeyPolicies.Apply(
                call with
                {
                    Input = new() { ["Policy"] = policy, ["BypassPolicyLockoutSafetyCheck"] = true },
                },
                key
            );
        }

        Tag[] added = [.. (change["Tags"] as JsonArray ?? []).OfType<JsonObject>().Select(tag => new Tag(tag.Text("TagKey"), tag.Text("TagValue")))];
        var gone = change.Texts("TagKeys").Concat(added.Select(tag => tag.Key)).ToHashSet();
        Tag[] tags = [.. key.Tags.Where(tag => !gone.Contains(tag.Key)), .. added];

        var aliases = view.Aliases.Remove(change.OptionalText("RemovedAlias") ?? "");
        var grants = view.Grants.Without(change.OptionalText("RevokedGrant") ?? "");
        return new(
            new KnownKey(key with { Tags = tags }),
            change.OptionalText("AddedAlias") is { } alias ? aliases.Add(alias) : aliases,
            change["Grant"] is JsonObject grant ? grants.With(GrantOf(call, key, grant)) : grants
        );
    }

    private static GrantRecord GrantOf(AwsCall call, KeyRecord key, JsonObject input)
    {
        var grantee = Partitions.Stored(input.Text("GranteePrincipal"));
        var (equal, subset) = GrantConstraint.Read(input);
        return new(key.Region, key.Id, "proposed", grantee, input.Texts("Operations"), key.Account, default)
        {
            ContextEquals = equal,
            ContextSubset = subset,
            GranteeId = call.Rights.IdOf(grantee),
        };
    }

    public static JsonArray Show(IEnumerable<KeyPermission> permissions) =>
        Members.Array(
            from one in permissions
            group one.Operation by (one.Principal, one.Through, one.Conditions) into same
            orderby same.Key.Principal, same.Key.Conditions
            select Members.Compact(
                new JsonObject
                {
                    ["Principal"] = same.Key.Principal,
                    ["Through"] = same.Key.Through,
                    ["Actions"] = Members.TextArray(same.Distinct().Order(StringComparer.Ordinal)),
                    ["Conditions"] = same.Key.Conditions is "" ? null : Shorten(same.Key.Conditions),
                }
            )
        );

    private static string Shorten(string conditions) =>
        conditions.Length > MaxConditionsLength ? $"{conditions[..MaxConditionsLength]}… and more conditions" : conditions;

    // Returns what the first list permits and the second does not. A permission on another basis counts, unless the second list has it without a condition.
    private static KeyPermission[] Beyond(KeyPermission[] first, KeyPermission[] second)
    {
        var had = second.Select(one => (one.Principal, one.Operation, one.Basis)).ToHashSet();
        return WithoutSessionsLikeRoles([
            .. first.Where(one => !had.Contains((one.Principal, one.Operation, "")) && !had.Contains((one.Principal, one.Operation, one.Basis))),
        ]);
    }

    public static KeyPermission[] WithoutSessionsLikeRoles(KeyPermission[] permissions)
    {
        var all = permissions.Select(one => (one.Principal, one.Operation, one.Basis)).ToHashSet();
        return Array.FindAll(permissions, one => one.Role is null || !all.Contains((one.Role, one.Operation, one.Basis)));
    }

    // Ways to the key's use that the lists don't have.
    private static IEnumerable<string> NotesOn(KeyRecord key, KeyPermission[] permissions)
    {
        if (key.IsMultiRegion)
        {
            yield return "This is a multi-Region key. Each replica has its own policy and grants, and opens the same ciphertexts. Check the key in each of its regions.";
        }

        if (Array.Exists(permissions, one => one.Role is not null || one.Principal.Contains(":role/", StringComparison.Ordinal)))
        {
            yield return "Each caller whom a listed role trusts can get its permissions, and can choose the name of the session. Check the role's trust policy.";
        }
    }

    private static IEnumerable<KeyPermission> FindExcepted(KeyPermission[] permissions, IEnumerable<Caller> sessions, string region)
    {
        var byPrincipal = permissions.ToLookup(one => one.Principal, one => one.Operation);
        return from session in sessions
            let name = Partitions.Shown(session.Arn, region)
            from operation in byPrincipal[Partitions.Shown(session.RoleArn!, region)].Except(byPrincipal[name])
            select new KeyPermission(name, Excepted, operation, "", "");
    }

    private JsonObject Describe(AwsCall call, KeyView now, KeyView next, string[] hidden, CancellationToken cancel)
    {
        var proposed = new KeyPermissions(call, access, next);
        var present = ReferenceEquals(now, next) ? proposed : new(call, access, now);
        var callers = call.Rights.CallersOf(now.Key.Record.Account, proposed.Named.Concat(present.Named)).ToArray();
        var page = call.Input.ContainsKey("Limit") ? AccessPage.Of(call, proposed, callers, OfClients(proposed)) : null;
        var sessions = (page?.Callers ?? callers).Where(one => one is { IsAnySession: false, Caller.RoleArn: not null }).Select(one => one.Caller);
        var own = page is null ? OfOwnAccount(proposed) : [.. proposed.OfCallers(page.Callers, cancel), .. page.OfClients];
        var others = proposed.OfOtherAccounts().ToArray();
        var report = new JsonObject
        {
            ["KeyArn"] = now.Key.Arn,
            ["KeyState"] = KeyStates.Of(now.Key.Record, state.IsAvailable(now.Key.Record)).ToString(),
            ["Access"] = Show(WithoutSessionsLikeRoles(own).Concat(FindExcepted(own, sessions, call.Region))),
            ["OtherAccounts"] = Show(others),
            ["DeletedPrincipals"] = Members.Array(DeletedPrincipal.AllIn(call, next.Key.Record).Select(one => one.Show(call.Region))),
            ["IsPublic"] = next.Key.Policy.IsPublic,
            ["Notes"] = Members.TextArray(NotesOn(now.Key.Record, own)),
            ["MissingPermissions"] = Members.TextArray(hidden),
        };
        if (page is not null)
        {
            report["Count"] = page.Count;
        }

        if (present != proposed)
        {
            KeyPermission[] before = [.. OfOwnAccount(present), .. present.OfOtherAccounts()];
            KeyPermission[] after = [.. own, .. others];
            report["Gains"] = Show(Beyond(after, before));
            report["Losses"] = Show(Beyond(before, after));
            RequestConditions.AddRequest(call, "PutKeyPolicy");
            report["LocksOut"] =
                now.Key.Record.Policy != next.Key.Record.Policy
                && !KeyPolicies.CanChange(call, next.Key.Record, ResourcePolicy.Parse(next.Key.Record.Policy, ResourcePolicy.MaxKeyPolicyLength));
        }

        return report;

        KeyPermission[] OfOwnAccount(KeyPermissions permissions) => [.. permissions.OfCallers(callers, cancel), .. OfClients(permissions)];

        KeyPermission[] OfClients(KeyPermissions permissions) => hidden.Contains("kms:ListKmipClients") ? [] : [.. permissions.OfKmipClients(state.Kmip)];
    }
}
