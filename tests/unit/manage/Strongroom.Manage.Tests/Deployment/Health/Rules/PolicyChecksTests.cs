using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class PolicyChecksTests : EmptyDeployment
{
    [Theory]
    [InlineData("arn:aws:iam::444455556666:user/otto", false, false, "stored without its unique id")]
    [InlineData("arn:aws:iam::444455556666:user/otto", true, false, null)]
    [InlineData("arn:aws:iam::444455556666:user/otto", false, true, null)]
    [InlineData("\"", false, false, "it shares the backup with nobody")]
    public void Policy_of_a_backup_needs_a_review_when_it_gives_less_than_it_says(string principal, bool hasId, bool isDeleted, string? text)
    {
        var entry = Entry("backup-aaaaaaaaaaa", "xx-central-1");
        entry = entry with
        {
            Policy = $$"""
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"{{principal}}"},"Action":"cloudhsm:DescribeBackups","Resource":"{{entry.Arn}}"}]}
                """,
            PolicyIds = hasId ? new Dictionary<string, string> { [principal] = "AIDAAAAAAAAAAAAAAAAAA" } : null,
            IsDeleted = isDeleted,
        };
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = [entry] });

        var found = PolicyChecks.FindInBackups(Layout).SingleOrDefault()?.Text;

        Assert.Equal(text is null, found is null);
        Assert.Contains(text ?? "", found ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(20, "statement 20")]
    [InlineData(22, "at least 2 more statements never apply")]
    public void Find_counts_the_statements_after_the_twentieth(int count, string last)
    {
        string[] idle = [.. Enumerable.Range(1, count).Select(number => $"statement {number}")];

        var found = PolicyChecks.Find(Layout, new(null, null, [], false, [], new()) { IdleStatements = idle }).ToArray();

        Assert.Equal((Math.Min(count, 21), last), (found.Length, found[^1].Text));
    }

    [Fact]
    public void Find_checks_the_policies_of_groups_roles_and_accounts_and_the_providers()
    {
        const string Idle = """{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"kms:Decript","Resource":"*"}]}""";
        const string Trust = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::444455556666:user/otto"},"Action":"sts:AssumeRole"}]}
            """;
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var identities = new EndpointFiles(Layout).Identities;
        var account = identities.Read().Record.Accounts[0];
        var provider = new OidcProvider(account, "https://old.example", "AOIDAAAAAAAAAAAAAAAAA", Now, ["app"], []);
        identities.Change(record =>
            record with
            {
                Groups = [new(account, "team", [], [new("of-group", Idle)])],
                Roles = [new(account, "job", "AROAAAAAAAAAAAAAAAAAA", Now, Trust, [new("of-role", Idle)], 3600)],
                ManagedPolicies = [new(account, "managed", "ANPAAAAAAAAAAAAAAAAAA", Now, [new("v1", Idle, Now)], "v1", 1)],
                Providers = [provider, provider with { Url = "https://new.example", Id = "AOIDBBBBBBBBBBBBBBBBB", ChecksAzp = true }],
            }
        );

        var lines = PolicyChecks.Find(Layout, kms: null).Select(finding => $"{finding.Kind.Code} {finding.Text}").ToArray();

        string[] beginnings =
        [
            "idle-statement the policy of-group of the group team: ",
            $"idle-statement the policy of-role of arn:aws:iam::{account}:role/job: ",
            $"idle-statement the policy managed of the account {account}: ",
            $"outdated-policy the trust policy of arn:aws:iam::{account}:role/job: ",
            $"outdated-policy {provider.Arn} does not check the claim azp",
        ];
        Assert.All(beginnings, beginning => Assert.Contains(lines, line => line.StartsWith(beginning, StringComparison.Ordinal)));
        Assert.DoesNotContain(lines, line => line.Contains("new.example", StringComparison.Ordinal));
    }

    [Fact]
    public void Key_policies_are_still_reported_when_the_identities_cannot_be_read()
    {
        var endpoint = new EndpointFiles(Layout);
        Put(endpoint.RecordFile, "{}");
        Assert.Throws<IdentityException>(() => endpoint.Identities.Read());

        var found = PolicyChecks.Find(Layout, new(null, null, [], false, [], new()) { IdleStatements = ["idle"], OutdatedPolicies = ["outdated"] }).ToArray();

        Assert.Equal(2, found.Length);
        Assert.Equal((FindingKind.IdleStatement, "idle"), (found[0].Kind, found[0].Text));
        Assert.Equal((FindingKind.OutdatedPolicy, "outdated"), (found[1].Kind, found[1].Text));
        Assert.Empty(PolicyChecks.Find(Layout, kms: null));
    }

    [Fact]
    public void Find_names_the_idle_statements_of_a_trust_policy()
    {
        const string Trust = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity",
            "Principal":{"Federated":"arn:aws:iam::444455556666:oidc-provider/old.example"}}]}
            """;
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var identities = new EndpointFiles(Layout).Identities;
        var account = identities.Read().Record.Accounts[0];
        const string Id = "AROAAAAAAAAAAAAAAAAAA";
        identities.Change(all => all with { Roles = [new(account, "job", Id, Now, Trust, [], 3600)] });

        var idle = PolicyChecks.Find(Layout, kms: null).Where(finding => finding.Kind == FindingKind.IdleStatement);

        var expected = $"the trust policy of arn:aws:iam::{account}:role/job: its Federated principals are not";
        Assert.Contains(idle, finding => finding.Text.StartsWith(expected, StringComparison.Ordinal));
    }

    [Fact]
    public void Control_characters_of_a_policy_are_not_printed()
    {
        var found = PolicyChecks.Find(Layout, new(null, null, [], false, [], new()) { IdleStatements = ["a\rb"] });

        Assert.Equal("a?b", Assert.Single(found).Text);
    }

    [Fact]
    public void Only_a_backup_with_a_policy_is_named()
    {
        var shared = Entry("backup-bbbbbbbbbbb", "xx-central-1") with { Policy = "{" };
        BackupEntry[] backups = [Entry("backup-aaaaaaaaaaa", "xx-central-1"), shared];
        new ApiRecordFile(Layout).Write(ApiRecord.Empty with { Backups = [.. backups] });

        var finding = Assert.Single(PolicyChecks.FindInBackups(Layout));

        Assert.Equal(FindingKind.OutdatedPolicy, finding.Kind);
        Assert.StartsWith($"the policy of {shared.Arn}: ", finding.Text, StringComparison.Ordinal);
    }
}
