using Strongroom.Deployment;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class WeakerRootTests
{
    [Fact]
    public void Doctor_reports_an_HSM_whose_root_of_trust_is_weaker_than_the_others()
    {
        var status = new DeploymentStatus(
            "/srv/strongroom",
            1,
            [Hsm("hsm-aaaaaaaaaaa", "one", "passphrase"), Hsm("hsm-bbbbbbbbbbb", "one", "file"), Hsm("hsm-ccccccccccc", "two", "file")]
        );

        var finding = Assert.Single(new HealthFacts(status, default).Diagnose().AtLeast(Severity.Warning));
        Assert.Equal((FindingKind.WeakRoot, "hsm-bbbbbbbbbbb"), (finding.Kind, finding.Subject));
        Assert.Contains("--hsm hsm-bbbbbbbbbbb passphrase", finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("file", "passphrase", false)]
    [InlineData("file", "file", true)]
    [InlineData("passphrase", "file", true)]
    [InlineData(null, "passphrase", true)]
    public void Host_admit_refuses_a_weaker_root_of_trust_that_nobody_chose(string? unchosen, string usual, bool isAdmitted)
    {
        var application = new SentApplication("cluster-abcdefghijk", "hsm-abcdefghijk", "10.0.0.12", "", []) { UnchosenRootOfTrust = unchosen };

        var refusal = Record.Exception(() => HsmAdmission.RefuseWeakerRoot(application, usual));

        Assert.Equal(isAdmitted, refusal is null);
        Assert.True(
            isAdmitted || refusal is RefusalException { Message: var message } && message.Contains("--root-of-trust passphrase", StringComparison.Ordinal)
        );
    }

    private static HsmStatus Hsm(string id, string cluster, string root) =>
        new(id, cluster, HsmRunState.Active, "", root, "127.0.0.1", null, true, 1, 1, 0, 0, 0, new());
}
