using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Clusters;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Rules;

public sealed class HealthReaderTests : EmptyDeployment
{
    [Fact]
    public void Status_is_completed_with_the_roots_the_certificates_and_the_checks()
    {
        Deploy(First);
        Put($"hsms/{HsmA}/hsm.json", "{}");
        Put($"hsms/{HsmA}/root.json", """{"shares":{"set":{"id":"set"}},"tpm":{"pcrs":{"7":"AAE="}}}""");
        Put($"hsms/{HsmA}/tpm-entry-1.json");
        var (copy, secret) = (Put(Layout.RootKeyCopy(HsmA)), Put("restore-download/root.key"));
        var console = new DatedCertificate(CertificateKind.Client, "console", "file", Now);
        var status = new DeploymentStatus(Layout.Root, 1, [Healthy.Hsm with { State = HsmRunState.Down }]);

        var facts = new HealthReader(Layout, new TestClock(Now), () => [console], null!).AddFiles(status);

        var root = facts.Roots[HsmA];
        Assert.Equal(new RootFacts("set", root.Pcrs, copy, HasTpmLeftovers: true), root);
        Assert.True(root.Pcrs!["7"]);
        Assert.Equal((Now, console), (facts.Now, Assert.Single(facts.Certificates)));
        Assert.Contains(facts.Checked, finding => finding.Kind == FindingKind.SecretLeft && finding.Subject == secret);
        Assert.NotEqual(long.MaxValue, facts.Host.FreeBytes);
    }

    [Fact]
    public async Task Each_way_to_read_has_the_probes_and_the_checks_and_only_the_watch_has_no_trials()
    {
        await using var site = new ScriptedHsms();
        var name = site.Add().Name;
        var download = Directory.CreateDirectory(Path.Combine(site.Layout.Root, "restore-download")).FullName;
        await File.WriteAllTextAsync(Path.Combine(download, "root.key"), "", Cancel);
        await File.WriteAllTextAsync(Path.Combine(site.Layout.Root, "seeded-hsm-keys"), "label\n", Cancel);
        var reader = NoConsoleSetting.ReaderOf(site.Layout);

        var facts = await reader.ReadAsync(Cancel);
        Assert.Equal((name, name, name), (Assert.Single(facts.Probes).Key, Assert.Single(facts.Trials).Key, Assert.Single(facts.Roots).Key));
        Assert.Contains(facts.Checked, finding => finding.Kind == FindingKind.SecretLeft);
        Assert.DoesNotContain(facts.Checked, finding => finding.Kind == FindingKind.SeededKey);
        Assert.Empty((await reader.ReadWithoutTrialsAsync(Cancel)).Trials);
        var own = await reader.ReadOwnAsync(Cancel);
        Assert.NotEqual(long.MaxValue, own.Host.FreeBytes);

        var examined = await reader.ExamineAsync(At("empty"), Cancel);
        FindingKind[] kinds = [FindingKind.SecretLeft, FindingKind.SeededKey, FindingKind.HsmNotProbed];
        Assert.All(kinds, kind => Assert.Single(examined.OfKinds(kind)));
        Assert.Equal(!ThisHost.IsImage, examined.OfKinds(FindingKind.HostAdvice).Any(finding => finding.Subject == "openssl"));
    }

    [Fact]
    public async Task Folder_without_a_deployment_gets_only_the_checks_of_the_host()
    {
        Put("programs/openssl");

        var findings = await NoConsoleSetting.ReaderOf(Layout).ExamineAsync(At("programs"), Cancel);

        var texts = findings.AtLeast(Severity.Ok).Select(finding => finding.Text).ToArray();
        Assert.Empty(findings.OfKinds(FindingKind.NoHsm));
        Assert.Contains($"there is no deployment in {Layout.Root} yet", texts);
        Assert.Contains(texts, text => text.EndsWith($"free on the disk of {Layout.Root}", StringComparison.Ordinal));
        Assert.Equal(ThisHost.IsImage ? 0 : 1, texts.Count(text => text == "openssl is installed"));
    }

    [Fact]
    public async Task Only_an_hsm_that_can_use_keys_is_probed()
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.On((ProbeRequest _) => new ProbeReply("it is broken", 1, ""));
        var reader = new HealthReader(site.Layout, new TestClock(), () => [], null!);

        var facts = await Waiting.ForAsync(() => reader.ReadOwnAsync(Cancel), read => read.Probes.Values.Any(probe => probe?.Failure == "it is broken"));
        Assert.Equal(site.Hsm.Name, Assert.Single(facts.Probes).Key);

        site.Hsm.Enter(HsmState.Failed);
        Assert.Empty((await reader.ReadOwnAsync(Cancel)).Probes);

        site.Hsm.Enter(HsmState.Active);
        site.Hsm.Report = site.Hsm.Report with { Module = new() { Audit = new(0, 100, false, true) } };
        Assert.Empty((await reader.ReadOwnAsync(Cancel)).Probes);
    }

    [Fact]
    public async Task Each_hsm_is_probed_at_its_own_address()
    {
        await using var site = new ScriptedServingHsm();
        await using var other = new ScriptedServingHsm();
        var second = site.Folder.AddHsm(address: $"{other.EndPoint.Address}");
        File.CreateSymbolicLink(site.Layout.ControlSocket(second.Id), other.Folder.PathOf("hsm.sock"));
        site.Hsm.On((ProbeRequest _) => new ProbeReply("", 1, ""));
        other.Hsm.On((ProbeRequest _) => new ProbeReply("it is broken", 1, ""));

        var facts = await new HealthReader(site.Layout, new TestClock(), () => [], null!).ReadOwnAsync(Cancel);

        Assert.Equal("", facts.Probes[site.Hsm.Name]?.Failure);
        Assert.Equal("it is broken", facts.Probes[second.Hsm]?.Failure);
    }

    [Fact]
    public void Own_files_include_the_trust_anchors_that_the_hsms_report()
    {
        var hsm = Healthy.Hsm with { Report = new() { TrustAnchors = new() { ["anchor"] = Now } } };

        var facts = NoConsoleSetting.ReaderOf(Layout).ReadLocalFacts(new(Layout.Root, 1, [hsm]));

        Assert.Equal("anchor", Assert.Single(facts.Certificates).Source);
    }
}
