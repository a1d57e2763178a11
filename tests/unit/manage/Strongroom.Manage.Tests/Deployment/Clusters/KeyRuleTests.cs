using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class KeyRuleTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk";
    private const string All = """{"clusters": {"*": {"rotate_within_days": 30, "non_extractable": true, "second_approver": true}}}""";

    private static readonly DateTimeOffset Now = new(2026, 6, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly KeyFacts Good = new(Cluster, "0x00000000000000ab", "web")
    {
        Owner = "app",
        MaterialSince = Now.AddDays(-30),
        IsExtractable = false,
        Approvals = 2,
    };

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Each_rule_is_violated_only_beyond_its_limit()
    {
        Assert.Empty(Check(All, Good));
        Assert.Equal([("rotate_within_days", true)], Check(All, Good with { MaterialSince = Now.AddDays(-30).AddSeconds(-1) }));
        Assert.Equal([("non_extractable", true)], Check(All, Good with { IsExtractable = true }));
        Assert.Equal([("second_approver", true)], Check(All, Good with { Approvals = 1 }));
        Assert.Equal([("second_approver", true)], Check(All, Good, usersQuorum: 1));
    }

    [Theory]
    [InlineData(1UL, 2UL, 2UL, "user")]
    [InlineData(2UL, 1UL, 2UL, "quorum")]
    [InlineData(2UL, 2UL, 1UL, "cluster")]
    public void Each_service_is_checked_against_its_own_quorum(ulong user, ulong quorum, ulong cluster, string weak)
    {
        var settings = new GetQuorumSettingsReply(user, quorum, cluster, 600, 600);

        var finding = Assert.Single(RuleCheck.CheckCluster(Read(All), Cluster, settings, [], Now));

        Assert.Equal($"the quorum service {weak} needs only one admin", finding.Reason);
    }

    [Fact]
    public void Unknown_facts_are_reported_as_unchecked() =>
        Assert.Equal([("rotate_within_days", false), ("non_extractable", false)], Check(All, Good with { MaterialSince = null, IsExtractable = null }));

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"clusters": {"cluster-zzzzzzzzzzz": {"non_extractable": true}}}""")]
    [InlineData("""{"clusters": {"*": {"non_extractable": true}, "cluster-abcdefghijk": {"non_extractable": false}}}""")]
    [InlineData("""{"format": 1, "clusters": {"*": {"non_extractable": true, "except": ["0x00000000000000AB"]}}} // exempt""")]
    public void Key_is_not_reported_when_no_rule_applies(string rules) => Assert.Empty(Check(rules, Good with { IsExtractable = true }, usersQuorum: 1));

    [Fact]
    public void Rule_of_an_account_applies_to_its_keys_that_are_in_use()
    {
        var old = new KeyFacts("111122223333", "old", "arn") { MaterialSince = Now.AddDays(-91) };
        KeyFacts[] keys = [old, old with { Id = "retired", IsRetired = true }, old with { Id = "other", Scope = "444455556666" }];

        var findings = RuleCheck.CheckAccounts(Read("""{"accounts": {"111122223333": {"rotate_within_days": 90}}}"""), keys, Now);

        Assert.Equal(("old", "its material is 91 days old, and the limit is 90"), (Assert.Single(findings).Key!.Id, findings[0].Reason));
    }

    [Theory]
    [InlineData("[]", "must be a JSON object")]
    [InlineData("""{"format": 2}""", "only format 1")]
    [InlineData("""{"cluster": {}}""", "unknown name \"cluster\"")]
    [InlineData("""{"clusters": {"production": {}}}""", "not a valid id")]
    [InlineData("""{"clusters": {"*": {}, "*": {}}}""", "*")]
    [InlineData("""{"clusters": {"*": {"rotation": 1}}}""", "unknown name \"rotation\"")]
    [InlineData("""{"clusters": {"*": {"rotate_within_days": 0}}}""", "from 1 to")]
    [InlineData("""{"clusters": {"*": {"rotate_within_days": "30"}}}""", "from 1 to")]
    [InlineData("""{"clusters": {"*": {"non_extractable": "yes"}}}""", "true or false")]
    [InlineData("""{"clusters": {"*": {"except": ["web"]}}}""", "key references")]
    [InlineData("""{"accounts": {"*": {"second_approver": true}}}""", "KMS keys have no approvers")]
    public void Invalid_file_is_refused_with_the_cause(string rules, string cause) =>
        Assert.Contains(cause, Assert.Throws<RefusalException>(() => Read(rules)).Message, StringComparison.Ordinal);

    [Fact]
    public void Findings_name_each_weak_service_and_the_reason_of_each_key()
    {
        KeyFacts[] keys =
        [
            Good with
            {
                IsExtractable = true,
            },
            Good with
            {
                IsExtractable = true,
                Owner = null,
            },
            Good with
            {
                MaterialSince = null,
                Refusal = "denied",
            },
        ];

        var findings = RuleCheck.CheckCluster(Read(All), Cluster, new GetQuorumSettingsReply(2, 1, 0, 600, 600), keys, Now);

        Assert.Equal(
            """
            the quorum service quorum needs only one admin
            the quorum service cluster needs only one admin
            it is extractable
            its material was imported, so a copy can exist elsewhere
            denied
            """,
            string.Join('\n', findings.Select(finding => finding.Reason))
        );
        Assert.All(findings, finding => Assert.Equal(Cluster, finding.Scope));
        Assert.Equal(keys, findings.Skip(2).Select(finding => finding.Key!).ToArray());
        Assert.Empty(Check("""{"clusters": {"*": {"rotate_within_days": 30}}}""", Good with { IsExtractable = null, Approvals = 0 }));
    }

    private (string Rule, bool IsViolation)[] Check(string rules, KeyFacts key, ulong usersQuorum = 2) =>
        [
            .. RuleCheck
                .CheckCluster(Read(rules), Cluster, new GetQuorumSettingsReply(usersQuorum, 2, 2, 600, 600), [key], Now)
                .Select(finding => (finding.Rule, finding.IsViolation)),
        ];

    // In the encoding of PowerShell.
    private KeyRuleFile Read(string rules)
    {
        File.WriteAllText(_folder["rules.json"], rules, Encoding.Unicode);
        return KeyRuleFile.Read(_folder["rules.json"]);
    }
}
