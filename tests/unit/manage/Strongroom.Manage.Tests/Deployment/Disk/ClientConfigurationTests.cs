using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ClientConfigurationTests : EmptyDeployment
{
    [Theory]
    [InlineData("127.0.0.2", true, "127.0.0.9")]
    [InlineData("hsm.test", true, "hsm.test")]
    [InlineData("hsm.test 127.0.0.2", true, "hsm.test 127.0.0.9")]
    [InlineData("hsm.test", false, "127.0.0.9")]
    public void MergeInto_replaces_addresses_and_can_keep_host_names(string before, bool keepsHostNames, string after)
    {
        Of("old", before.Split(' ')).MergeInto(Layout, keepsHostNames);

        Of("new", "127.0.0.9").MergeInto(Layout, keepsHostNames);

        Assert.Equal(after, Addresses());
        Assert.Equal("new", (string?)Stored()["cluster_key_sha256"]);
    }

    [Fact]
    public void MergeInto_keeps_the_label_and_an_existing_ca_but_not_an_outdated_key()
    {
        var present = Of("new", "127.0.0.9");
        var edited = present.Clusters[0] with { Label = "own", CaFile = Put("own.crt"), NextClusterKeySha256 = "next" };
        (present with { Clusters = [edited] }).Write(Layout);

        present.MergeInto(Layout, keepsHostNames: true);

        Assert.Equal("own", new ClientFolder(Layout).FindLabel());
        Assert.Equal(At("own.crt"), (string?)Stored()["ca_file"]);
        Assert.Null(Stored()["next_cluster_key_sha256"]);
        File.Delete(At("own.crt"));
        present.MergeInto(Layout, keepsHostNames: true);
        Assert.Equal(present.Clusters[0].CaFile, (string?)Stored()["ca_file"]);
    }

    [Fact]
    public void Addresses_change_only_for_the_named_cluster()
    {
        Of("key", "127.0.0.1").Write(Layout);
        var moved = new Dictionary<string, string> { ["127.0.0.2"] = "127.0.0.4" };

        ClientConfiguration.SetHsms(Layout, ClusterA, [new("127.0.0.2", 2223), new("127.0.0.3", 2223)]);
        ClientConfiguration.SetHsms(Layout, ClusterB, []);
        ClientConfiguration.MoveHsms(Layout, ClusterB, moved);
        Assert.Equal("127.0.0.2 127.0.0.3", Addresses());
        ClientConfiguration.MoveHsms(Layout, ClusterA, moved);
        Assert.Equal("127.0.0.4 127.0.0.3", Addresses());
    }

    [Theory]
    [InlineData("client/learned.json", false)]
    [InlineData("other/learned.json", true)]
    public void MergeInto_removes_another_cluster_only_if_it_has_the_same_learned_file(string learned, bool stays)
    {
        var present = Of("key", "127.0.0.9");
        var own = present.Clusters[0];
        (present with { Clusters = [own with { ClusterId = ClusterB, LearnedFile = At(learned) }, own with { LearnedFile = null }] }).Write(Layout);

        present.MergeInto(Layout, keepsHostNames: true);

        Assert.Equal(stays, ClientConfiguration.FindEntry(Layout, ClusterB) is not null);
        Assert.Equal(own.LearnedFile, (string?)Stored()["learned_file"]);
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"clusters":1}""")]
    public void MergeInto_replaces_a_damaged_file(string text)
    {
        Put(ClientConfiguration.PathIn(Layout), text);
        Assert.Null(ClientConfiguration.FindEntry(Layout, ClusterA));

        Of("key", "127.0.0.9").MergeInto(Layout, keepsHostNames: true);

        Assert.Equal("127.0.0.9", Addresses());
    }

    [Fact]
    public void MergeInto_adds_and_removes_the_optional_members()
    {
        var plain = Of("key", "127.0.0.9");
        var full = plain.Clusters[0] with { NextClusterKeySha256 = "next", ClientCertPath = Put("own.crt"), ClientKeyPath = "/own.key" };
        plain.Write(Layout);

        (plain with { Clusters = [full] }).MergeInto(Layout, keepsHostNames: true);
        Assert.Equal("next", (string?)Stored()["next_cluster_key_sha256"]);
        var (certificate, key) = new ClientFolder(Layout).FindClientCertificate(ClusterA);
        Assert.Equal($"{At("own.crt")} /own.key", $"{certificate} {key}");

        File.Delete(At("own.crt"));
        Assert.Null(new ClientFolder(Layout).FindClientCertificate(ClusterA).Key);

        plain.MergeInto(Layout, keepsHostNames: true);
        Assert.Equal("cluster_id label ca_file cluster_key_sha256 hsms learned_file", string.Join(' ', Stored().AsObject().Select(member => member.Key)));
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(ClientConfiguration.PathIn(Layout)));
    }

    [Fact]
    public void MergeInto_corrects_all_paths_of_a_moved_folder()
    {
        var present = Of("key", "127.0.0.9");
        new ClientConfiguration([present.Clusters[0] with { CaFile = "/former/client/customerCA.crt" }], new("/former/log", "warn")).Write(Layout);

        present.MergeInto(Layout, keepsHostNames: true);

        Assert.Equal(At("log"), (string?)Stored().Root["log"]!["file"]);
    }

    [Fact]
    public void SetHsms_writes_each_port_and_MoveHsms_needs_no_file()
    {
        ClientConfiguration.MoveHsms(Layout, ClusterA, new Dictionary<string, string>());
        Assert.Null(ClientConfiguration.CertificateFor(Layout, ClusterA));
        Of("key", "127.0.0.1").Write(Layout);

        ClientConfiguration.SetHsms(Layout, ClusterA, [new("127.0.0.2", 7)]);

        Assert.Equal("""[{"address":"127.0.0.2","port":7}]""", Stored()["hsms"]!.ToJsonString());
    }

    [Fact]
    public void CertificateFor_returns_the_last_certificate_while_the_file_is_damaged()
    {
        using var authority = new TestAuthority("CA");
        using var certificate = authority.IssueServer(IPAddress.Loopback);
        using var key = certificate.GetECDsaPrivateKey()!;
        var plain = Of(new string('a', 64), "127.0.0.9");
        var entry = plain.Clusters[0] with
        {
            CaFile = Put("ca.crt", authority.Pem),
            LearnedFile = null,
            ClientCertPath = Put("own.crt", certificate.ExportCertificatePem()),
            ClientKeyPath = Put("own.key", key.ExportPkcs8PrivateKeyPem()),
        };
        (plain with { Clusters = [entry] }).Write(Layout);
        var first = ClientConfiguration.CertificateFor(Layout, ClusterA);
        File.Delete(At("own.key"));
        Assert.Same(first, ClientConfiguration.CertificateFor(Layout, ClusterA));

        Put(ClientConfiguration.PathIn(Layout), "{");

        Assert.Equal(certificate.Thumbprint, first?.TargetCertificate.Thumbprint);
        Assert.Same(first, ClientConfiguration.CertificateFor(Layout, ClusterA));
        Assert.Null(ClientConfiguration.CertificateFor(Layout, ClusterB));
    }

    [Fact]
    public void MergeInto_fills_an_empty_list_and_keeps_the_other_clusters()
    {
        var empty = Of("old");
        var other = empty.Clusters[0] with { ClusterId = ClusterB, LearnedFile = At("other.json") };
        (empty with { Clusters = [other, empty.Clusters[0]] }).Write(Layout);
        var before = ClientConfiguration.FindEntry(Layout, ClusterB)!.ToJsonString();
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(ClientConfiguration.PathIn(Layout)));

        Of("new", "127.0.0.9").MergeInto(Layout, keepsHostNames: true);

        Assert.Equal("127.0.0.9", Addresses());
        Assert.Equal(before, ClientConfiguration.FindEntry(Layout, ClusterB)?.ToJsonString());
    }

    [Fact]
    public void MoveHsms_skips_the_entries_that_have_no_address()
    {
        const string Entry = $$"""{"cluster_id":"{{ClusterA}}","hsms":[{"port":1},{"address":2},{"address":"old"}]}""";
        Put(ClientConfiguration.PathIn(Layout), $$"""{"clusters":[{{Entry}},{"cluster_id":"{{ClusterA}}"},{}]}""");

        ClientConfiguration.MoveHsms(Layout, ClusterA, new Dictionary<string, string> { ["old"] = "new" });

        Assert.Equal("""[{"port":1},{"address":2},{"address":"new"}]""", Stored()["hsms"]!.ToJsonString());
    }

    private ClientConfiguration Of(string key, params string[] addresses) =>
        new(
            [
                new(ClusterA, "label", At("client/customerCA.crt"), key, [.. addresses.Select(address => new ClientConfiguration.Hsm(address, 2223))])
                {
                    LearnedFile = At("client/learned.json"),
                },
            ],
            new("log", "warn")
        );

    private JsonNode Stored() => ClientConfiguration.FindEntry(Layout, ClusterA)!;

    private string Addresses() => string.Join(' ', Stored()["hsms"]!.AsArray().Select(hsm => (string?)hsm!["address"]));
}
