using System.Text.Json.Nodes;
using Strongroom.Aws.Identities;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Machines;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

[Collection(nameof(ScriptedClusters))]
public sealed class UpgradeFactsTests(TestHsm hsm)
{
    [Fact]
    public async Task Check_follows_the_version_and_the_state_of_the_running_hsm()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var installed = InstalledPrograms.Version;

        var facts = await UpgradeFacts.ReadAsync(own.Layout, own.Folder.Cluster, cancel);
        Assert.Equal((true, false, false, "", ""), (facts.IsInFipsMode, facts.HasRepository, facts.NeedsPerson, facts.NonServingMembers, facts.MissingVoters));

        var earlier = await CheckAsync("0.9.0");
        Assert.Contains("Warning: FIPS mode will refuse", earlier);
        Assert.Contains("Line: You can go back to 0.9.0 without a restore, until", earlier);
        Assert.EndsWith($"Done: {TestHsm.Cluster} can be upgraded from 0.9.0 to {installed} after the steps above", earlier);
        Assert.EndsWith($"from {installed} to {installed}, without further steps on this machine", await CheckAsync(installed));
        Assert.Contains("runs 999.0.0, which is newer", (await Assert.ThrowsAsync<RefusalException>(() => CheckAsync("999.0.0"))).Message);

        var kms = new KmsFiles(own.Layout);
        Directory.CreateDirectory(kms.Folder);
        kms.Write(new KmsRecord(1, own.Folder.Cluster.Cluster, "server", TrailGigabytes: 0));
        Assert.Contains("trail_gigabytes", (await Assert.ThrowsAsync<RefusalException>(() => CheckAsync("0.9.0"))).Message);

        own.Control.Enter(HsmState.Sealed);
        Assert.Contains("does not serve on this machine", (await Assert.ThrowsAsync<RefusalException>(() => CheckAsync(installed))).Message);

        async Task<string> CheckAsync(string running)
        {
            var progress = new ChosenSteps();
            own.Control.Report = own.Control.Report with { Version = running };
            await UpgradeCheck.RunAsync(own.Layout, own.Folder.Cluster, progress, cancel);
            return progress.Printed;
        }
    }

    [Fact]
    public async Task Check_starts_from_the_oldest_hsm_and_refuses_while_one_does_not_serve()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var added = own.Folder.AddHsm(address: $"{hsm.EndPoint.Address}");
        await File.WriteAllTextAsync(Path.Combine(own.Layout.Hsm(added.Id), "cluster.sealed"), "", cancel);
        var link = own.Layout.ControlSocket(added.Id);
        await using var second = new ScriptedHsmSocket(added, own.Folder.PathOf("second.sock"), link);
        second.Report = second.Report with { State = (ulong)HsmState.Failed, Version = "0.9.0" };
        var progress = new ChosenSteps();

        Assert.Equal($"The upgrade would wait, because {added.Hsm} does not serve.", await RefuseAsync());
        Assert.Contains("You can go back to 0.9.0", progress.Printed);

        second.Report = second.Report with { Version = "999.0.0" };
        Assert.Contains("runs 999.0.0, which is newer", await RefuseAsync());

        HsmRecord withShares = added with { RootOfTrust = "shares" };
        DeploymentFile.Change(own.Layout, all => all with { Hsms = [all.Hsms[0], withShares] });
        Assert.True((await UpgradeFacts.ReadAsync(own.Layout, own.Folder.Cluster, cancel)).NeedsPerson);

        async Task<string> RefuseAsync()
        {
            var refusal = await Assert.ThrowsAsync<RefusalException>(() => UpgradeCheck.RunAsync(own.Layout, own.Folder.Cluster, progress, cancel));
            return refusal.Message;
        }
    }

    [Fact]
    public async Task Facts_name_each_kind_of_policy_and_the_settings_of_this_machine()
    {
        const string Account = "111122223333";
        const string Audit = """
            {"capacityMiB":4000000000000,"forward":[
            {"name":"siem","kind":"syslog","to":"127.0.0.1:1"},{"name":"otel","kind":"otlp","to":"https://127.0.0.1:1/v1/logs"}]}
            """;
        await using var cluster = new ScriptedCluster(hsm, "leader");
        await using var own = new ApprovingMachine(cluster);
        await own.ServeClientsAsync(hsm);
        var (tags, plain) = (new UserPolicy("tags", """{"AWS:resourcetag/team":1}"""), new UserPolicy("plain", "{}"));
        var iam = new IdentityRecord(
            IdentityRecord.CurrentFormat,
            [Account],
            [new(Account, "ann", "AIDA1", default, [], [plain, tags, tags with { Name = "more" }]), new(Account, "ben", "AIDA2", default, [], [plain])],
            [new(Account, "deployer", "AROA1", default, "{}", [tags], 3600)],
            [new(Account, "team", [], [tags])]
        )
        {
            ManagedPolicies = [new(Account, "managed", "ANPA1", default, [new("v1", tags.Document, default)], "v1", 1)],
        };
        var endpoint = new EndpointFiles(own.Layout);
        endpoint.CreateFolder();
        endpoint.Records.Update(local => local with { Committed = local.Committed.WithIdentities(iam) });
        endpoint.Write(new(1, "127.0.0.1", 2226, "xx-west-1", PlainHttp: true));
        new RegionFiles(own.Layout).Replace("xx-west-1", new(1, own.Folder.PathOf("repository")), new string('a', 64), hasLogs: true);
        SettingFile.WriteMember(own.Layout.HsmSettings(own.Control.Deployed.Id), "audit", JsonNode.Parse(Audit));
        DeploymentFile.Change(own.Layout, all => all with { Hsms = [all.Hsms[0] with { RootOfTrust = "passphrase" }] });
        var setAside = new SetAsideRecords(new KmsFiles(own.Layout).Folder, records: null).PendingFile;
        Directory.CreateDirectory(Path.GetDirectoryName(setAside)!);
        File.WriteAllText(setAside, "keys/a\nkmip-objects/b");

        var facts = await UpgradeFacts.ReadAsync(own.Layout, own.Folder.Cluster with { Mode = "NON_FIPS" }, TestContext.Current.CancellationToken);

        Assert.Equal("ann team deployer managed", string.Join(' ', facts.PoliciesTestingTags));
        Assert.Equal("kmip-objects/b", Assert.Single(facts.SetAsideObjects));
        Assert.Equal("siem", Assert.Single(facts.SyslogReceivers));
        Assert.Equal(own.Control.Name, Assert.Single(facts.HsmsWithoutLogSpace));
        Assert.Equal((false, true, true), (facts.IsInFipsMode, facts.HasRepository, facts.NeedsPerson));
        Assert.DoesNotContain("require-fips-provider", facts.Settings);
    }
}
