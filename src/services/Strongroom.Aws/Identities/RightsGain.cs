using System.Text.Json.Nodes;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Records;

namespace Strongroom.Aws.Identities;

/// <summary>
/// Describes the credentials and rights that a change of the deployment's records gives out. The text has no random parts, so a repeated command gets
/// the same one, and finds the admins' approval of it.
/// </summary>
public static class RightsGain
{
    /// <summary>The <see cref="Setting"/> in which the KMS repeats the cluster's setting, for commands that run while it is stopped.</summary>
    public const string SettingName = "approve-rights";

    // Only writes to other folders can need an approval. These give nobody the use of a key, or are checked otherwise:
    // identities are compared separately, and a console login is set up only through an approved address.
    private static readonly string[] FoldersWithoutRights =
    [
        "accounts",
        "users",
        "roles",
        "groups",
        "managed-policies",
        "oidc-providers",
        "issuer-keys", // Only the servers write these, as copies of what an approved issuer publishes.
        SharedKeyUses.Folder,
        "session-keys",
        "services",
        "imports",
        "queued-changes",
        "awaited-imports",
        "servers",
        "set-aside",
        "vault-secrets",
        "console-logins",
        "ended-console-sessions",
        "machines",
    ];

    // The approval's text also lists writes to these folders that give no rights. It omits console sessions and
    // addresses, because they expire meanwhile, and a repeated command would then get another text.
    private static readonly string[] FoldersListedInDetail = ["vault-tokens", "vault-secrets", "xks-stores"];

    public static bool NeedsApproval(RecordSet records) => records.Find(Setting.Kind, SettingName) is not null;

    /// <summary>Returns the stored settings of single sign-on, or null. Stored settings are approved.</summary>
    public static JsonNode? ConsoleProviderIn(RecordSet records) =>
        records.ContentOf("shared-settings/console") is { } content ? ProviderIn(JsonNode.Parse(content)) : null;

    /// <summary>Describes in one line the credentials and rights that the writes give out. Null if none.</summary>
    public static string? Describe(RecordSet before, RecordWrite[] writes)
    {
        var after = before.Apply(writes);
        var keepsIdentities = after.SharesIdentities(before);
        var identityGains = keepsIdentities ? [] : DescribeIdentityGains(before.Identities(), after.Identities());
        string[] gains = [.. identityGains, .. writes.Select(GainOf).OfType<string>()];
        if (gains is [])
        {
            return null;
        }

        // This text identifies the approval. Two changes can have the same gains, so the text also lists the steps.
        var summary = string.Join("; ", gains);
        var edits = keepsIdentities ? [] : IdentityDifference.Describe(before.Identities(), after.Identities(), summary);
        var otherWrites = writes
            .Where(write => FoldersListedInDetail.Contains(write.Path.Split('/')[0]) && GainOf(write) is null)
            .Select(write => $"{(write.Content is null ? "remove" : "write")} {RightsText.Quote(write.Path)}");
        string[] steps = [.. edits, .. otherWrites];
        return steps is [] ? summary : $"{summary}. In detail: {string.Join("; ", steps)}";

        string? GainOf(RecordWrite write)
        {
            var folder = write.Path.Split('/')[0];
            if (write.Path == $"{Setting.Kind.Folder}/{SettingName}")
            {
                return "change this server's copy of the setting approve-rights";
            }

            if (write.Content is null || FoldersWithoutRights.Contains(folder))
            {
                return null;
            }

            var old = before.ContentOf(write.Path) is { } content ? JsonNode.Parse(content) : null;
            var written = JsonNode.Parse(write.Content)!;
            return folder switch
            {
                "vault-tokens" => $"create the Vault token {written["Name"]} for {UserOf(written["UserId"])}",
                "console-addresses" => $"create an address that logs {UserOf(written["user_id"])} in to the console",
                "xks-stores" => DescribeKeyStoreGain(old, written),
                "settings" when $"{written["name"]}" == Setting.NewConsoleProxies =>
                    $"let a console believe the browsers' addresses that these proxies name: {written["value"]}",
                "settings" when $"{written["name"]}" == Setting.Proxies && AddsProxy(old, written) =>
                    $"believe the callers' addresses that these proxies name: {written["value"]}",
                "settings" => null,
                "shared-settings" => ProviderIn(written) is { } provider && !JsonNode.DeepEquals(provider, ProviderIn(old))
                    ? RightsText.DescribeSingleSignOn(provider, ParseConsoleSettings(written)!["idle_minutes"], after.Identities())
                    : null,
                _ => $"write {write.Path}",
            };
        }

        string UserOf(JsonNode? id) => Array.Find(after.Identities()?.Users ?? [], user => user.Id == $"{id}")?.Arn ?? $"{id}";
    }

    // Whether the setting's comma-separated list has gained an entry.
    private static bool AddsProxy(JsonNode? old, JsonNode updated)
    {
        static string[] ProxiesIn(JsonNode? setting) => $"{setting?["value"]}".Split(',');
        return ProxiesIn(updated).Except(ProxiesIn(old)).Any();
    }

    // Returns null unless an external key store gets new credentials or keys, or admits more callers.
    private static string? DescribeKeyStoreGain(JsonNode? old, JsonNode updated)
    {
        var addedCredentials = CountAdded("Credentials");
        var addedKeys = CountAdded("Keys");
        var addedPrincipals = CountAdded("Principals");

        // An empty list of principals admits all callers.
        var wasLimited = old?["Principals"] is JsonArray { Count: > 0 };
        var admitsMore = wasLimited && (addedPrincipals > 0 || updated["Principals"] is JsonArray { Count: 0 });
        return addedCredentials + addedKeys > 0 || admitsMore
            ? $"let the external key store {updated["Path"]} use the keys {updated["Keys"]!.ToJsonString()} for the callers {updated["Principals"]!.ToJsonString()}, with {addedCredentials} new credential(s)"
            : null;

        int CountAdded(string member) => updated[member]!.AsArray().Count(item => !WasListed(member, item));
        bool WasListed(string member, JsonNode? item) => old?[member]?.AsArray().Any(other => JsonNode.DeepEquals(item, other)) == true;
    }

    private static IEnumerable<string> DescribeIdentityGains(IdentityRecord? before, IdentityRecord? after)
    {
        var oldUsers = (before?.Users ?? []).ToDictionary(user => user.Id);
        var oldRoles = (before?.AllRoles() ?? []).ToDictionary(role => role.Id);
        var oldGroupPolicies = PoliciesByMember(before);
        var newGroupPolicies = PoliciesByMember(after);
        List<(string Change, string Holder)> gains = [];
        List<(string Change, string Holder)> newDenials = [];
        foreach (var user in after?.Users ?? [])
        {
            var old = oldUsers.GetValueOrDefault(user.Id);
            var oldKeys = old?.Keys ?? [];
            foreach (var key in user.Keys.Where(key => !key.IsDisabled && !oldKeys.Contains(key)))
            {
                var isOldKey = oldKeys.Any(other => other.Id == key.Id);
                gains.Add((isOldKey ? $"enable the access key {key.Id} of" : "create an access key for", user.Arn));
            }

            LabelledPolicy[] oldPolicies = old is null ? [] : [.. before!.PoliciesOf(old).Select(WithLabel), .. oldGroupPolicies[(old.Account, old.Name)]];
            LabelledPolicy[] newPolicies = [.. after!.PoliciesOf(user).Select(WithLabel), .. newGroupPolicies[(user.Account, user.Name)]];
            ComparePolicies(user.Arn, oldPolicies, newPolicies);
            CompareTags(old, user);
        }

        foreach (var role in after?.AllRoles() ?? [])
        {
            var old = oldRoles.GetValueOrDefault(role.Id);
            if (old is null || MayTrustMore(old, role))
            {
                gains.Add(($"set the trust policy {PolicyText.Format(role.Trust)}, with sessions of up to {role.LongestSession} s, of", role.Arn));
            }

            ComparePolicies(role.Arn, old is null ? [] : [.. before!.PoliciesOf(old).Select(WithLabel)], [.. after!.PoliciesOf(role).Select(WithLabel)]);
            CompareTags(old, role);
        }

        gains.AddRange(DescribeProviderGains(before?.Providers ?? [], after?.Providers ?? []));
        if (after is { ServesApi: true } && before is not { ServesApi: true })
        {
            gains.Add(("turn on the IAM API for", "all accounts"));
        }

        // New denials need no approval, but are listed with any gains. Otherwise one person could get an approval to
        // join an empty group, remove that group's Deny, and still use the approval.
        if (gains is not [])
        {
            gains.AddRange(newDenials);
        }

        return gains.GroupBy(gain => gain.Change, gain => gain.Holder).Select(holders => $"{holders.Key} {string.Join(", ", holders)}");

        // A policy can allow by a principal's tag, and also deny by it. So each change counts.
        void CompareTags(IIamEntity? old, IIamEntity updated)
        {
            if (FormatTags(old) != FormatTags(updated))
            {
                gains.Add(($"set the tags [{FormatTags(updated)}] of", updated.Arn));
            }
        }

        // Removing a Deny gives a right too.
        void ComparePolicies(string holder, LabelledPolicy[] old, LabelledPolicy[] updated)
        {
            var allowing = DescribePoliciesOnlyIn(updated, old, denial: false).ToArray();
            gains.AddRange(allowing.Select(policy => ($"give the policy {policy} to", holder)));
            var onlyDenying = DescribePoliciesOnlyIn(updated, old, denial: true).Except(allowing);
            newDenials.AddRange(onlyDenying.Select(policy => ($"give the policy {policy} to", holder)));
            var removedDenials = DescribePoliciesOnlyIn(old, updated, denial: true);
            gains.AddRange(removedDenials.Select(policy => ($"take the policy {policy} from", holder)));
        }
    }

    private static bool MayTrustMore(Role old, Role role) =>
        old.Trust != role.Trust
        || (role.HasCurrentTrust && !old.HasCurrentTrust)
        || old.LongestSession < role.LongestSession
        || (role.TrustedIds ?? []).Except(old.TrustedIds ?? []).Any()
        || (old.NoLongerTrusted ?? []).Except(role.NoLongerTrusted ?? []).Any();

    private static LabelledPolicy WithLabel(UserPolicy policy) => new(RightsText.Quote(policy.Name), policy.Document);

    // Describes the policies that are not in `others` and have this effect: Deny for true, Allow for false.
    private static IEnumerable<string> DescribePoliciesOnlyIn(LabelledPolicy[] policies, LabelledPolicy[] others, bool denial) =>
        policies
            .Where(policy => !others.Select(other => other.Document).Contains(policy.Document))
            .Where(policy => Policy.Parse(policy.Document).HasEffect(denial))
            .Select(policy => $"{policy.Label} with the text {PolicyText.Format(policy.Document)}");

    private static string FormatTags(IIamEntity? entity) =>
        entity?.Tags is { } tags ? string.Join(", ", tags.Select(tag => $"'{tag.Key}': '{tag.Value}'")) : "";

    // Describes each OIDC provider that is new, or has new keys, more audiences or a changed check of the claim azp.
    private static IEnumerable<(string Change, string Holder)> DescribeProviderGains(OidcProvider[] before, OidcProvider[] after) =>
        from provider in after
        let old = Array.Find(before, other => other.Id == provider.Id && other.Arn == provider.Arn)
        let hasNewKeys = old?.KeySource != provider.KeySource // Also true for a new provider.
        where hasNewKeys || provider.Audiences.Except(old!.Audiences).Any() || old.ChecksAzp != provider.ChecksAzp
        let audiences = Members.TextArray(provider.Audiences).ToJsonString()
        let keys = provider.Keys is { } stored ? RightsText.DescribeKeySet(stored) : "the issuer's published keys"
        let authorities = RightsText.DescribeAuthorities(provider.Authorities)
        let pins = provider.Thumbprints is [] ? "" : $", trusting the thumbprints {string.Join(' ', provider.Thumbprints)}"
        select ($"accept tokens for the audiences {audiences}, signed with {keys}{authorities}{pins}, from", provider.Arn);

    // Returns the policies that each user has through its groups.
    private static ILookup<(string Account, string Name), LabelledPolicy> PoliciesByMember(IdentityRecord? record) =>
        (
            from @group in record?.AllGroups() ?? []
            from member in @group.Members
            from policy in record!.PoliciesOf(@group)
            select (@group.Account, member, policy: new LabelledPolicy($"{RightsText.Quote(policy.Name)} of the group {@group.Name}", policy.Document))
        ).ToLookup(row => (row.Account, row.member), row => row.policy);

    private static JsonNode? ProviderIn(JsonNode? shared) => ParseConsoleSettings(shared)?["provider"];

    private static JsonNode? ParseConsoleSettings(JsonNode? shared) =>
        (string?)shared?["name"] == "console" && (string?)shared["json"] is { } json ? JsonNode.Parse(json) : null;

    private sealed record LabelledPolicy(string Label, string Document);
}
