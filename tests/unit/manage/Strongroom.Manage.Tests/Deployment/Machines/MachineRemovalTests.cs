using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Removing;

namespace Strongroom.Manage.Tests.Deployment.Machines;

public sealed class MachineRemovalTests
{
    [Theory]
    [InlineData("active", null)]
    [InlineData("no store", null)]
    [InlineData("sealed", "On c, run: strongroom unseal")]
    [InlineData("failing", "On c, run: strongroom status")]
    [InlineData(null, "On c, run: strongroom status")]
    public void Removal_names_a_remaining_machine_when_somebody_must_act_there(string? hsm, string? step)
    {
        var state = hsm is null ? null : new MachineState("0.10.0", hsm, "ok", "", false, null, false);

        Assert.Equal(step, MachineRemoval.DescribeObstacle("c", state)?.Split(". ")[^1]);
    }

    [Fact]
    public void Request_has_one_more_operation_when_the_machine_is_stolen()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=b", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        var machine = new Machine("b", "b", "192.0.2.2", certificate.ExportCertificatePem(), "store");
        var cluster = new DeployedCluster("cluster-abcdefghijk", "NON_FIPS", default);

        var usual = MachineRemoval.OperationsOf(machine, cluster, isStolen: false);

        Assert.StartsWith($"{usual}\ntreat b as stolen", MachineRemoval.OperationsOf(machine, cluster, isStolen: true), StringComparison.Ordinal);
    }
}
