using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Pkcs11;
using Strongroom.WebConsole.Clusters;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Keys;

/// <summary>The keys that violate the rules in DIR/key-rules.json, among the keys that the person can see.</summary>
internal static class RulesPage
{
    private const string Section = "Key rules";

    // A page ends after this many findings or KMS keys, whichever comes first.
    private const int MaxFindings = 200;
    private const int KmsKeysPerCall = 200;
    private const int MaxKmsKeys = 2000;

    // The overview has much else to read.
    private const int MaxKmsKeysOfOverview = 1000;

    private const int ConcurrentRequests = 128;

    public static async Task<Reply> ShowAsync(Visit visit)
    {
        var rules = ReadRules(visit);
        List<Html> cards = [];
        if (rules.FindAccountRule(visit.Session.Person.Account) is { } rule)
        {
            cards.Add(await CardAsync("KMS keys in " + visit.Region, async () => Join(Describe(rule), await ShowKmsFindingsAsync(visit, rules))));
        }

        var listed = rules.Clusters.Count > 0 ? await visit.TryAsync("cloudhsm", "DescribeClusters", []) : [];
        if (listed is null)
        {
            cards.Add(Card("Keys in clusters", Notice("warn", "It is unknown whether these keys follow the rules, because the clusters can't be listed.")));
        }

        var serving = listed.Items("Clusters").Where(item => item.Text("State") is "ACTIVE" or "DEGRADED");
        foreach (var cluster in serving.Select(item => item.Text("ClusterId")))
        {
            if (rules.FindClusterRule(cluster) is { } ofCluster)
            {
                cards.Add(await CardAsync("Keys in " + cluster, async () => Join(Describe(ofCluster), await ShowClusterFindingsAsync(visit, rules, cluster))));
            }
        }

        var noRules = Card(
            "No rules apply",
            Hint("An operator can demand rotation, non-extractable keys or a second approver in DIR/key-rules.json. This page then lists the violations.")
        );
        return new Page(Section, Section, cards.Count == 0 ? noRules : Join(cards)) { Commands = ["strongroom evidence create --out FOLDER --kms"] };
    }

    /// <summary>Returns a sentence for the overview if KMS keys violate the rules or were not checked, and otherwise null.</summary>
    public static async Task<string?> SummarizeAsync(Visit visit)
    {
        try
        {
            var rules = ReadRules(visit);
            if (rules.FindAccountRule(visit.Session.Person.Account) is null)
            {
                return null;
            }

            var (findings, next, listed, hidden) = await CheckKmsKeysAsync(visit, rules, MaxKmsKeysOfOverview);
            var hasMoreKeys = next.Length > 0;
            var count = findings.Count(finding => finding.IsViolation);
            if (count > 0)
            {
                var atLeast = hasMoreKeys ? "at least " : "";
                return $"The KMS keys have {atLeast}{Count(count, "violation")} of the key rules.";
            }

            var isIncomplete = hidden > 0 || hasMoreKeys;
            return isIncomplete ? $"The key rules were checked for only {Count(listed - hidden, "key")}." : null;
        }
        catch (RefusedException)
        {
            return "The key rules can't be checked.";
        }
    }

    private static KeyRuleFile ReadRules(Visit visit)
    {
        try
        {
            return visit.Site.Control.Ask(ControlRequests.ReadKeyRules);
        }
        catch (RefusalException wrong)
        {
            throw new RefusedException(wrong.Message);
        }
    }

    // Next is "" after the last page. Hidden counts the listed keys that the person may not describe.
    private static async Task<(List<RuleFinding> Findings, string Next, int Listed, int Hidden)> CheckKmsKeysAsync(Visit visit, KeyRuleFile rules, int maxKeys)
    {
        var findings = new List<RuleFinding>();
        var marker = visit["after"];
        var listed = 0;
        var hidden = 0;
        do
        {
            var page = await visit.KmsAsync("ListKeyDetails", new() { ["NextToken"] = marker.OrNull(), ["Limit"] = KmsKeysPerCall });
            var keys = page.Items("Keys");
            KeyFacts[] facts =
            [
                .. from key in keys
                where key["KeyMetadata"] is not null
                select KmsKeyList.FactsOf(key["KeyMetadata"]!, (double?)key["LastRotationDate"]) with
                {
                    Name = key.Texts("Aliases").FirstOrDefault()?.ShortName() ?? key.Text("KeyId"),
                },
            ];
            findings.AddRange(RuleCheck.CheckAccounts(rules, facts, visit.Site.Time.GetUtcNow()));
            marker = page.Text("NextToken");
            listed += keys.Length;
            hidden += keys.Length - facts.Length;
        } while (marker.Length > 0 && findings.Count < MaxFindings && listed < maxKeys);
        return (findings, marker, listed, hidden);
    }

    private static async Task<Html> ShowKmsFindingsAsync(Visit visit, KeyRuleFile rules)
    {
        var (findings, marker, listed, hidden) = await CheckKmsKeysAsync(visit, rules, MaxKmsKeys);
        return Join(
            When(hidden > 0, Notice("warn", $"To check {Count(hidden, "more key")}, you need kms:DescribeKey.")),
            TableOf(findings, listed - hidden, key => Link(To("key", key.Id), key.Name)),
            Pager(visit.IsSet("after") ? "rules" : null, marker.Length > 0 ? To("rules", ("after", marker)) : null)
        );
    }

    private static async Task<Html> ShowClusterFindingsAsync(Visit visit, KeyRuleFile rules, string cluster)
    {
        if (ClusterLogin.Find(visit, cluster) is not { IsOfficer: true, Client: var admin })
        {
            return Hint($"To check its keys, {Link(To("cluster", ("id", cluster), ("tab", "keys")), "log in to this cluster")} as an admin or an auditor.");
        }

        try
        {
            List<KeyFacts> keys = [];
            var withoutAge = await ClusterKeyList.ReadAsync(admin, cluster, visit.Cancel);
            foreach (var batch in withoutAge.Chunk(ConcurrentRequests))
            {
                var withAge = await Task.WhenAll(batch.Select(WithAgeAsync));
                keys.AddRange(withAge.OfType<KeyFacts>());
            }

            var quorum = await admin.CallAsync<GetQuorumSettingsRequest, GetQuorumSettingsReply>(new(), visit.Cancel);
            var findings = RuleCheck.CheckCluster(rules, cluster, quorum, keys, visit.Site.Time.GetUtcNow());
            var truncationNotice = Notice("warn", $"These are the first of {Count(findings.Count)} findings. strongroom evidence create lists all.");
            var table = TableOf(findings.Take(MaxFindings), keys.Count, key => H($"<div>{key.Name}</div>{Id(key.Id)}"));
            return Join(When(findings.Count > MaxFindings, truncationNotice), table);
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException)
        {
            throw new RefusedException($"The keys could not be read: {failed.Message}");
        }

        async Task<KeyFacts?> WithAgeAsync(KeyFacts key)
        {
            try
            {
                var times = await admin.CallAsync<GetKeyTimesRequest, GetKeyTimesReply>(new(ClusterKeysTab.HandleOf(key.Id)!.Value), visit.Cancel);
                return key with { MaterialSince = DateTimeOffset.FromUnixTimeSeconds((long)times.Created) };
            }
            catch (HsmRefusedException refused) when (refused.Rv == Ckr.ObjectHandleInvalid)
            {
                return null; // The key was destroyed after the search.
            }
        }
    }

    private static Html TableOf(IEnumerable<RuleFinding> findings, int keyCount, Func<KeyFacts, Html> showKey)
    {
        return Table(["Key", "Rule", "Finding"], findings.Select(Row), $"No violation was found in {Count(keyCount, "key")}.");

        Html?[] Row(RuleFinding finding) =>
            [
                finding.Key is { } key ? showKey(key) : "The cluster",
                NameOf(finding.Rule),
                Below(finding.IsViolation ? Badge("Violated", "bad") : Badge("Not checked", "warn"), finding.Reason),
            ];
    }

    private static string NameOf(string demand) =>
        demand switch
        {
            KeyRule.RotationName => "Rotation",
            KeyRule.NonExtractableName => "Only in the HSMs",
            KeyRule.SecondApproverName => "Second approver",
            _ => demand,
        };

    private static Html Describe(KeyRule rule) =>
        Facts(
            (NameOf(KeyRule.RotationName), rule.RotateWithinDays is { } days ? H($"Key material must be at most {Count(days, "day")} old.") : null),
            (NameOf(KeyRule.NonExtractableName), When(rule.NonExtractable, "Keys must never exist outside the HSMs.")),
            (NameOf(KeyRule.SecondApproverName), When(rule.SecondApprover, "Changes to keys, users and settings must need two approvals.")),
            ("Exceptions", Join(rule.Except.Select(Id)))
        );
}
