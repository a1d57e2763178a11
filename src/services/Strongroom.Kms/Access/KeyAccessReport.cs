using Strongroom.Aws.Policies;
using Strongroom.Kms.Grants;

namespace Strongroom.Kms.Access;

/// <summary>DescribeKeyAccess, which AWS does not have: who can use a key, and who would gain or lose by a change. It changes nothing.</summary>
internal sealed class KeyAccessReport(KmsState state, KeyAccess access)
{
    /// <summary>Callers need this permission, and kms:GetKeyPolicy for the key.</summary>
    public const string Permission = "iam:SimulatePrincipalPolicy";

    /// <summary>In place of what gives a permission: the role has it, but this one session does not.</summary>
    public const string Excepted = "Denied to this session";

    public async Task<JsonObject> DescribeAsync(AwsCall call, CancellationToken cancel)
    {
        var now = KeyView.Of(state, access.RequireForReport(call));
        var next = call.Input["Change"] is JsonObject change ? Apply(call, now, change) : now;

        // The time grows with the number of users, and other calls must not wait for it.
        return await Task.Factory.StartNew(() => Describe(call, now, next, cancel), cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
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
        var (grantee, (equal, subset)) = (Partitions.Stored(input.Text("GranteePrincipal")), GrantConstraint.Read(input));
        return new(key.Region, key.Id, "proposed", grantee, input.Texts("Operations"), key.Account, default)
        {
            ContextEquals = equal,
            ContextSubset = subset,
            GranteeId = call.Rights.IdOf(grantee),
        };
    }

    private static JsonArray Show(IEnumerable<KeyPermission> permissions) =>
        Members.Array(
            from one in permissions
            group one.Operation by (one.Principal, one.Through, one.Conditions) into same
            orderby same.Key.Principal, same.Key.Conditions
            select Members.Compact(
                new JsonObject
                {
                    ["Principal"] = same.Key.Principal,
                    ["Through"] = same.Key.Through,
                    ["Actions"] = Members.Array(same.Order(StringComparer.Ordinal).Select(name => (JsonNode)name)),
                    ["Conditions"] = same.Key.Conditions is "" ? null : same.Key.Conditions,
                }
            )
        );

    // Returns what the first list permits and the second does not. A permission with other conditions counts, unless the second list has it without any.
    private static IEnumerable<KeyPermission> Beyond(KeyPermission[] first, KeyPermission[] second)
    {
        var had = second.Where(one => one.Through != Excepted).Select(one => (one.Principal, one.Operation, one.Conditions)).ToHashSet();
        return first
            .Where(one =>
                one.Through != Excepted && !had.Contains((one.Principal, one.Operation, "")) && !had.Contains((one.Principal, one.Operation, one.Conditions))
            )
            .Concat(second.Where(one => one.Through == Excepted).Except(first).Select(one => one with { Through = "Its role" }));
    }

    private JsonObject Describe(AwsCall call, KeyView now, KeyView next, CancellationToken cancel)
    {
        var permissions = new KeyPermissions(call, state, access, next);
        var (own, others) = (permissions.OfOwnAccount(cancel), permissions.OfOtherAccounts().ToArray());
        var report = new JsonObject
        {
            ["KeyArn"] = now.Key.Arn,
            ["Access"] = Show(own),
            ["OtherAccounts"] = Show(others),
            ["IsPublic"] = next.Key.Policy.IsPublic,
        };
        if (!ReferenceEquals(now, next))
        {
            var present = new KeyPermissions(call, state, access, now);
            KeyPermission[] before = [.. present.OfOwnAccount(cancel), .. present.OfOtherAccounts()],
                after = [.. own, .. others];
            (report["Gains"], report["Losses"]) = (Show(Beyond(after, before)), Show(Beyond(before, after)));
            report["LocksOut"] =
                now.Key.Record.Policy != next.Key.Record.Policy
                && !KeyPolicies.CanChange(call, next.Key.Record, ResourcePolicy.Parse(next.Key.Record.Policy, ResourcePolicy.MaxKeyPolicyLength));
        }

        return report;
    }
}
