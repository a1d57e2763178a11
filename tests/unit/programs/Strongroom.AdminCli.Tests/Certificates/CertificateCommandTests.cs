using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Hsms;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.WebConsole;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Certificates;

[Collection(typeof(AloneInProcess))]
public sealed class CertificateCommandTests
{
    [Fact]
    public async Task Renewal_certifies_every_hsm_unless_one_is_named()
    {
        await using var machine = new AnsweringMachine();
        var roots = machine.PathOf("roots");
        new CeremonyRoots(roots).Create("Test", [], DateTimeOffset.UtcNow);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=hsm", key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
        ConcurrentQueue<string> renewed = [];
        var (first, second) = (Add(), Add());

        var all = await Printed.RunAsync(machine.Layout.Root, $"hsm certificate renew --ceremony {roots}");

        // With two clusters, the named HSM chooses one.
        var other = machine.Cluster with { Cluster = "cluster-zzzzzzzzzzz" };
        DeploymentFile.Change(machine.Layout, record => record with { Clusters = [other, .. record.Clusters] });
        var named = await Printed.RunAsync(machine.Layout.Root, $"hsm certificate renew --ceremony {roots} --hsm {second}");

        Assert.Equal($"ok {first} has new hardware certificates\nok {second} has new hardware certificates", all.Text);
        Assert.Equal($"ok {second} has new hardware certificates", named.Text);
        Assert.Equal($"{first} {second} {second}", string.Join(' ', renewed));

        string Add()
        {
            var hsm = machine.Add();
            hsm.On((GetIdentityRequestsRequest _) => new GetIdentityRequestsReply(request));
            hsm.On(
                (RenewIdentityRequest _) =>
                {
                    renewed.Enqueue(hsm.Name);
                    return new RenewIdentityReply();
                }
            );
            return hsm.Name;
        }
    }

    [Fact]
    public async Task List_warns_of_a_certificate_of_the_console_that_cannot_be_read()
    {
        await using var machine = new AnsweringMachine();
        machine.Add();
        var file = machine.PathOf("missing.crt");
        var settings = new ConsoleSettings(ConsoleSettings.CurrentFormat, "127.0.0.1:1", 45, []) { Certificate = file, Key = machine.PathOf("missing.key") };
        new ConsoleFiles(machine.Layout).Write(settings);

        var printed = await Printed.RunAsync(machine.Layout.Root, "certificate list");

        Assert.Contains("console console unknown unknown", printed.Text, StringComparison.Ordinal);
        Assert.Contains($"can't be read from {file}", printed.Errors, StringComparison.Ordinal);
    }
}
