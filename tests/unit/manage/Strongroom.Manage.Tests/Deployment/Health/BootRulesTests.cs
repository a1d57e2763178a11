using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class BootRulesTests
{
    [Theory]
    [InlineData("shares", "strongroom", true, "no-start-at-boot", "systemctl enable --now strongroom")]
    [InlineData("passphrase", null, true, "no-start-at-boot", "Move the folder to /var/lib/strongroom")]
    [InlineData("shares", null, false, "host-advice", "boot script")]
    [InlineData("file", null, true, null, null)]
    public void Only_a_production_deployment_needs_a_service(string root, string? service, bool hasPackages, string? code, string? step)
    {
        var status = new DeploymentStatus("/nonexistent", 1, [Healthy.Hsm with { RootOfTrust = root }]);
        var facts = new HealthFacts(status, default) { MissingStart = new(service, hasPackages) };

        var finding = facts.Diagnose().OfKinds(FindingKind.NoStartAtBoot, FindingKind.HostAdvice).SingleOrDefault();

        Assert.Equal(code, finding?.Kind.Code);
        Assert.Contains(step ?? "", finding?.Remedy ?? "", StringComparison.Ordinal);
        Assert.Empty((facts with { MissingStart = null }).Diagnose().OfKinds(FindingKind.NoStartAtBoot, FindingKind.HostAdvice));
    }

    [Theory]
    [InlineData("ExecStart=/opt/strongroom/strongroom up --dir /srv/keys", true)]
    [InlineData("Environment=STRONGROOM_DIR=/srv/keys/\nExecStart=strongroom supervise", true)]
    [InlineData("ExecStart=strongroom up --dir /srv/keys-b", false)]
    [InlineData("ExecStart=strongroom status --dir /srv/keys", false)]
    [InlineData("# strongroom up\nWhere=/srv/keys", false)]
    public void Own_unit_counts_only_if_it_starts_the_folder(string unit, bool starts) =>
        Assert.Equal(starts, SystemdFiles.StartsDeployment(unit, "/srv/keys"));

    [Theory]
    [InlineData(HsmRunState.Sealed, "systemd can't decrypt it.")]
    [InlineData(HsmRunState.Active, "systemd can't decrypt it.")]
    [InlineData(HsmRunState.Sealed, null)]
    public void Stored_passphrase_is_named_when_it_fails(HsmRunState state, string? fault)
    {
        var report = new ChildReport(Healthy.Hsm.Hsm, ChildState.Running, 2, 1, "") { PassphraseFault = fault };
        var status = Healthy.Status with
        {
            Hsms = [Healthy.Hsm with { State = state }],
            Processes = new Dictionary<string, ChildReport> { [report.Name] = report },
        };

        var finding = new HealthFacts(status, default)
            .Diagnose()
            .AtLeast(Severity.Warning)
            .SingleOrDefault(one => one.Kind == FindingKind.StoredPassphraseFailing);

        Assert.Equal(fault is null ? null : "the service can't unseal hsm-aaaaaaaaaaa with its credential: systemd can't decrypt it", finding?.Text);
    }
}
