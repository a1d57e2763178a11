using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class LaggingKmsServersTests
{
    [Fact]
    public void Dead_server_is_named_once_with_the_command_that_withdraws_it()
    {
        var module = new ModuleReport
        {
            KmsLagSeconds = new() { ["kms-dead"] = 7200, ["kms-live"] = 60 },
        };
        var hsm = new HsmStatus("hsm-a", "cluster-a", HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new() { Module = module });

        var finding = Assert.Single(ServerRules.Find(new(new DeploymentStatus("/d", 1, [hsm, hsm with { Hsm = "hsm-b" }]), default)));

        Assert.EndsWith("kms withdraw --dir /d --cluster cluster-a --name kms-dead", finding.Remedy, StringComparison.Ordinal);
    }
}
