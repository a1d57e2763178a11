using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Manage.Tests.Deployment.Clusters.Settings;

namespace Strongroom.Manage.Tests.Deployment.Servers.ControlPlane;

[Collection(nameof(TwoMachines))]
public sealed class ClusterAccessTests(TestHsm hsm)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Client_trusts_only_the_key_that_the_control_plane_names()
    {
        using var folder = new TemporaryDirectory();
        var right = new ClusterAccess(TestHsm.Cluster, [hsm.EndPoint.ToString()], hsm.Customer.Pem, hsm.KeySha256);

        Assert.Null(await Record.ExceptionAsync(() => CallAsync(right)));
        var refused = await Assert.ThrowsAsync<HsmNotTrustedException>(() => CallAsync(right with { KeySha256 = new string('0', 64) }));
        Assert.Contains("belongs to another server or cluster", refused.Message, StringComparison.Ordinal);

        async Task CallAsync(ClusterAccess access)
        {
            var answers = new ControlAnswers();
            answers.Add(ControlRequests.ReachCluster, _ => access);
            answers.Add(ControlRequests.ReadClientCertificate, _ => null);
            var options = await ClusterAccess.AskAsync(new ControlPlaneClient(new Layout(folder.Path), answers), TestHsm.Cluster, Cancel);
            await using var client = new HsmClient(options with { ReachWithin = hsm.Options.ReachWithin });
            await client.GetClusterInfoAsync(Cancel);
        }
    }

    [Fact]
    public void Client_keeps_its_certificate_while_the_control_plane_is_silent()
    {
        using var folder = new TemporaryDirectory();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = DateTimeOffset.UtcNow;
        using var certificate = new CertificateRequest("CN=servers", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        Func<string?> read = () => $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.ReadClientCertificate, _ => read());
        var access = new ClusterAccess(TestHsm.Cluster, ["127.0.0.1:2223"], certificate.ExportCertificatePem(), new string('0', 64));

        var options = access.ToOptions(new ControlPlaneClient(new Layout(folder.Path), answers));

        Assert.Equal(certificate.Thumbprint, options.ClientCertificate!.TargetCertificate.Thumbprint);
        Assert.True(options.ClientCertificate.TargetCertificate.HasPrivateKey);
        Assert.Equal($"{TestHsm.Cluster} 127.0.0.1:2223 strongroom", $"{options.ClusterId} {Assert.Single(options.Hsms)} {options.Application}");
        var reread = options.ReadClientCertificate!();
        Assert.NotSame(options.ClientCertificate, reread);

        read = () => throw new RefusalException("It does not answer.");
        Assert.Same(reread, options.ReadClientCertificate!());
        read = () => null;
        Assert.Null(options.ReadClientCertificate!());
    }

    [Fact]
    public async Task Client_follows_a_new_key_of_the_cluster()
    {
        using var folder = new TemporaryDirectory();
        var current = new ClusterAccess(TestHsm.Cluster, [hsm.EndPoint.ToString()], hsm.Customer.Pem, hsm.KeySha256);
        var stale = current with { KeySha256 = new string('0', 64) };
        var answers = new ControlAnswers();
        answers.Add(ControlRequests.ReachCluster, id => id == TestHsm.Cluster ? current : stale);
        answers.Add(ControlRequests.ReadClientCertificate, _ => null);
        var options = stale.ToOptions(new ControlPlaneClient(new Layout(folder.Path), answers));
        await using var client = new HsmClient(options with { ReachWithin = hsm.Options.ReachWithin });

        Assert.Null(await Record.ExceptionAsync(() => CallAsync()));

        async Task CallAsync() => await client.GetClusterInfoAsync(Cancel);
    }
}
