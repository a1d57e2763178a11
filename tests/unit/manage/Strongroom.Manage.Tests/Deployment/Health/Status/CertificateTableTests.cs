using System.Net;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Health.Rules;
using Strongroom.Manage.Tests.Deployment.Machines;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class CertificateTableTests : IDisposable
{
    private readonly MachineFolder _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Table_is_ordered_by_expiry_and_has_an_expired_member_while_it_answers()
    {
        var address = TestHsm.RandomLoopback();
        var (client, member) = (Issue("client", address, DateTimeOffset.UtcNow), Issue("member", address, Year(2001)));
        var endpoint = MemberProgram.ClientAddress($"{address}");
        var access = new EtcdAccess([endpoint], Path.Combine(client, "ca.crt"), Path.Combine(client, "own.crt"), Path.Combine(client, "own.key"));
        _machine.AddHsm(json: $$"""{"store":"{{access.StoreOf(_machine.Cluster.Id)}}"}""");
        var hsm = Healthy.Hsm with { Report = new() { TrustAnchors = new() { ["anchor"] = Year(2013) } } };
        var console = new DatedCertificate(CertificateKind.Client, "console", "file", Year(2012));
        var table = new CertificateTable(_machine.Layout, () => [console]);
        var certificate = await File.ReadAllTextAsync(Path.Combine(member, "own.crt"), Cancel);
        var key = await File.ReadAllTextAsync(Path.Combine(member, "own.key"), Cancel);

        await using (new ScriptedPort(address, MemberProgram.ClientPort, certificate, key))
        {
            var rows = await Waiting.ForAsync(() => table.ReadAsync([hsm, hsm], Cancel), read => read.Any(row => row.Kind == CertificateKind.EtcdMember));

            DatedCertificate[] first =
            [
                new(CertificateKind.EtcdMember, endpoint, endpoint, Year(2011)),
                console,
                new(CertificateKind.ClientCa, hsm.Cluster, "anchor", Year(2013)),
            ];
            Assert.Equal(first, rows[..3]);
            var reader = NoConsoleSetting.ReaderOf(_machine.Layout);
            var facts = await Waiting.ForAsync(() => reader.ReadAsync(Cancel), read => read.Certificates.Contains(first[0]));
            Assert.Contains(facts.Certificates, row => row.Kind == CertificateKind.EtcdClient);
            Assert.Equal($"{access.Ca} {access.Certificate}", string.Join(' ', rows[3..].Select(row => row.Source)));
        }

        Assert.Empty(await table.AskMembersAsync(Cancel));
    }

    [Fact]
    public void Table_has_the_certificates_of_the_cluster_the_hsms_the_clients_and_the_servers()
    {
        var layout = _machine.Layout;
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        _machine.AddHsm();
        var state = layout.Hsm(_machine.AddHsm().Id);
        File.WriteAllText(Path.Combine(state, "cluster.crt"), "damaged");
        File.WriteAllText(Path.Combine(state, "owner-hardware.crt"), "damaged");
        var clients = Directory.CreateDirectory(Path.Combine(layout.Root, "client")).FullName;
        File.WriteAllText(Path.Combine(clients, "strongroom-pkcs11.json"), $$"""{"clusters":[{"ca_file":"{{state}}/cluster.crt"}]}""");

        var rows = new CertificateTable(layout, () => []).ReadFiles([]);

        CertificateKind[] kinds = [CertificateKind.Cluster, CertificateKind.HardwareOwner, CertificateKind.ClientTrust, CertificateKind.Endpoint];
        Assert.All(kinds, kind => Assert.Contains(rows, row => row.Kind == kind));
    }

    [Fact]
    public void Damaged_settings_hide_only_their_own_certificates()
    {
        _machine.AddHsm(json: "{");
        var hsm = Healthy.Hsm with { Report = new() { TrustAnchors = new() { ["anchor"] = Year(2013) } } };

        var rows = new CertificateTable(_machine.Layout, () => throw new IOException()).ReadFiles([hsm]);

        Assert.Equal("anchor", Assert.Single(rows).Source);
    }

    [Fact]
    public async Task Member_has_no_date_when_the_client_certificate_is_lost_or_its_address_is_invalid()
    {
        var (endpoint, lost) = (MemberProgram.ClientAddress($"{TestHsm.RandomLoopback()}"), _machine.PathOf("lost"));
        var access = new EtcdAccess([endpoint], lost, lost, lost);

        Assert.Null(await MemberCertificate.AskExpiryAsync(endpoint, access, Cancel));
        Assert.Null(await MemberCertificate.AskExpiryAsync("[", access, Cancel));
    }

    private static DateTimeOffset Year(int year) => new(year, 1, 1, 0, 0, 0, TimeSpan.Zero);

    // The certificates are valid for ten years.
    private string Issue(string name, IPAddress address, DateTimeOffset start)
    {
        var folder = Directory.CreateDirectory(_machine.PathOf(name)).FullName;
        EtcdCertificates.Create(folder, [("own", address)], start);
        return folder;
    }
}
