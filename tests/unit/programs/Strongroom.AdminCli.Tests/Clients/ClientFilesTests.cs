using System.Net;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.Client;
using Strongroom.Deployment.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Clients;

/// <summary>These files name the PKCS#11 library, which only this project has beside its tests.</summary>
public sealed class ClientFilesTests
{
    [Fact]
    public async Task Files_name_the_cluster_and_only_an_explicit_write_replaces_them()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var machine = new AnsweringMachine();
        using var customer = new TestAuthority("customer");
        using var certificate = customer.IssueServer(IPAddress.Loopback);
        var (layout, pem) = (machine.Layout, certificate.ExportCertificatePem());
        var folder = new ClientFolder(layout);
        machine.Add(address: "127.0.0.2").On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", pem, ""));
        new ClusterControl(layout).SaveTrustAnchor(machine.Cluster, customer.Pem);

        Assert.True(await ClientFiles.WriteMissingAsync(layout, machine.Cluster, cancel));
        Assert.DoesNotContain("export STRONGROOM_PIN", File.ReadAllText(layout.EnvironmentFile));
        await ClientFiles.WriteAsync(layout, machine.Cluster, "web:a b", cancel);
        await ClientFiles.WriteMissingAsync(layout, machine.Cluster, cancel);

        Assert.Contains("export STRONGROOM_TOKEN_LABEL=hsm1\nexport STRONGROOM_PIN='web:a b'\n", File.ReadAllText(layout.EnvironmentFile));
        Assert.Equal(customer.Pem, folder.FindAuthority());
        var written = File.ReadAllText(ClientConfiguration.PathIn(layout));
        new ClientConfiguration(
            [new(AnsweringMachine.ClusterName, "hsm1", folder.AuthorityFile, ClusterTrust.KeySha256(certificate), [new("127.0.0.2", 2223)])],
            new(Path.Combine(layout.Client, "pkcs11.log"), "info")
        ).Write(layout);
        Assert.Equal(File.ReadAllText(ClientConfiguration.PathIn(layout)), written);

        ClientFiles.Remove(layout, machine.Cluster);
        Assert.False(File.Exists(Path.Combine(layout.Client, "env")));
    }

    [Theory]
    [InlineData("cluster-devonlyabcdefghi", "chosen", "chosen")]
    [InlineData("cluster-devonlyabcdefghi", null, "hsm1")]
    [InlineData(AnsweringMachine.ClusterName, "chosen", "hsm1")]
    public async Task Both_files_have_the_chosen_label_only_in_development_mode(string id, string? chosen, string label)
    {
        await using var machine = new AnsweringMachine { Cluster = new(id, "NON_FIPS", default) };
        using var customer = new TestAuthority("customer");
        using var certificate = customer.IssueServer(IPAddress.Loopback);
        var pem = certificate.ExportCertificatePem();
        var layout = machine.Layout;
        machine.Add().On((GetCertificatesRequest _) => new GetCertificatesReply("", "", "", "", pem, ""));
        new ClusterControl(layout).SaveTrustAnchor(machine.Cluster, customer.Pem);
        (DevelopmentRecord.Default with { Label = chosen }).Write(layout);

        await ClientFiles.WriteAsync(layout, machine.Cluster, pin: null, TestContext.Current.CancellationToken);

        Assert.Equal(label, (string?)ClientConfiguration.FindEntry(layout, id)!["label"]);
        Assert.Contains($"export STRONGROOM_TOKEN_LABEL={label}\n", File.ReadAllText(layout.EnvironmentFile));
    }
}
