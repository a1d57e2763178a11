using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class NextStepTests
{
    [Theory]
    [InlineData(Problem.NoCluster, "quickstart --dir /srv/site")]
    [InlineData(Problem.SeveralClusters, "--cluster")]
    [InlineData(Problem.NoHsm, "cluster create --dir /srv/site --cluster subject")]
    [InlineData(Problem.NotInitialized, "cluster csr show --dir /srv/site --cluster subject")]
    [InlineData(Problem.NoRoots, "ceremony create --out subject")]
    [InlineData(Problem.PortsTaken, "0.0.0.0:subject")]
    [InlineData(Problem.RootExists, "another --out")]
    [InlineData(Problem.AddressUnusable, "another --address")]
    [InlineData(Problem.NewerFormat, "newer strongroom")]
    [InlineData(Problem.WrongFile, "--sha256")]
    [InlineData(Problem.EtcdMissing, "install etcd-server")]
    [InlineData(Problem.ProgramMissing, "server's package")]
    [InlineData(Problem.LastHsm, "cluster delete --dir /srv/site subject")]
    [InlineData(Problem.NoOtherHsmServes, "status --dir /srv/site")]
    [InlineData(Problem.PassphraseNeeded, "strongroom subject --dir \"${STRONGROOM_DIR:-/srv/site}\"")]
    public void After_names_a_step_for_this_deployment_and_subject(Problem problem, string step)
    {
        var parsed = RealCommands.Parse("hsm", "list", "--dir", "/srv/site");

        Assert.Contains(step, NextStep.After(new RefusalException("cause", problem, "subject"), parsed), StringComparison.Ordinal);
        Assert.Null(NextStep.After(new RefusalException("cause"), parsed));
    }

    [Fact]
    public void After_names_no_option_when_the_address_is_an_argument()
    {
        var parsed = RealCommands.Parse("machine", "set-address", "0.0.0.0");

        var step = NextStep.After(new RefusalException("cause", Problem.AddressUnusable, "subject"), parsed);

        Assert.StartsWith("Choose another address", step, StringComparison.Ordinal);
    }
}
