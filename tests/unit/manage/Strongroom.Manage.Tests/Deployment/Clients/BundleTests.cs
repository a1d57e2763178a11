using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class BundleTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Bundle _bundle;

    public BundleTests()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var authority = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UnixEpoch,
            DateTimeOffset.UnixEpoch.AddYears(70)
        );
        _bundle = new(1, ClusterId.New().Value, new string('a', 64), authority.ExportCertificatePem(), ["192.0.2.1:2223", "[2001:db8::1]:2223"])
        {
            Endpoint = "https://kms.example",
            Region = "xx-central-1",
            EndpointCa = authority.ExportCertificatePem(),
            Pin = "shop:secret-password",
            AccessKeyId = "AKIAEXAMPLE",
            SecretAccessKey = "secret-key",
        };
        _bundle.Write(BundleFile);
    }

    private string BundleFile => Path.Combine(_folder.Path, "shop.bundle");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Read_returns_what_was_written_and_only_the_owner_can_read_the_credentials()
    {
        var read = Bundle.Read(BundleFile);
        Assert.Equal(_bundle.Hsms, read.Hsms);
        Assert.Equal(_bundle, read with { Hsms = _bundle.Hsms });
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(BundleFile));
        Assert.DoesNotContain("secret", read.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("format", "0")]
    [InlineData("format", null)]
    [InlineData("cluster", "'../other'")]
    [InlineData("cluster", "null")]
    [InlineData("cluster_key", "'abcd'")]
    [InlineData("cluster_key", "'gggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggggg'")]
    [InlineData("cluster_ca", "''")]
    [InlineData("cluster_ca", "'-----BEGIN CERTIFICATE-----\\nAAAA\\n-----END CERTIFICATE-----'")]
    [InlineData("cluster_ca", null)]
    [InlineData("hsms", "[]")]
    [InlineData("hsms", "[null]")]
    [InlineData("hsms", "['192.0.2.1']")]
    [InlineData("hsms", "['hsm.example:2223']")]
    [InlineData("hsms", "'192.0.2.1:2223'")]
    [InlineData("pin", "'secret-password'")]
    [InlineData("region", null)]
    [InlineData("region", "'xx-central-1\\n'")]
    [InlineData("endpoint", "'x y'")]
    [InlineData("endpoint", "'ftp://kms.example'")]
    [InlineData("endpoint_ca", "'junk'")]
    [InlineData("endpoint_ca", null)]
    [InlineData("access_key_id", null)]
    [InlineData("secret_access_key", null)]
    public void Read_refuses_a_missing_or_invalid_member(string member, string? json)
    {
        Change(member, json);
        AssertRefused("is not a bundle");
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("{\"pin\": \"shop:secret-password")]
    [InlineData("-----BEGIN CERTIFICATE-----")]
    public void Read_refuses_other_files(string text)
    {
        File.WriteAllText(BundleFile, text);
        AssertRefused("is not a bundle");
    }

    [Fact]
    public void Read_refuses_a_large_file()
    {
        File.AppendAllText(BundleFile, new string(' ', 256 << 10));
        AssertRefused("it is too large");
    }

    [Fact]
    public void Read_names_a_newer_format()
    {
        Change("format", "2");
        AssertRefused("has format 2; this version knows 1");
    }

    [Fact]
    public void UpdateFrom_keeps_only_the_credentials()
    {
        var moved = _bundle with { ClusterKey = new string('b', 64), Hsms = ["192.0.2.9:2223"], Endpoint = "https://other.example" };
        var stale = _bundle with { NextClusterKey = new string('c', 64) };

        Assert.Equal(moved, stale.UpdateFrom(moved with { Pin = "other:password", AccessKeyId = null, SecretAccessKey = null }));
        Assert.Throws<RefusalException>(() => stale.UpdateFrom(moved with { Cluster = ClusterId.New().Value }));
        Assert.Throws<RefusalException>(() => stale.UpdateFrom(moved with { Endpoint = null }));
    }

    [Fact]
    public void Bundle_may_have_as_many_HSMs_as_a_cluster_and_needs_a_valid_next_key()
    {
        string[] hsms = [.. Enumerable.Range(1, ClusterLimits.MaxHsms).Select(number => $"192.0.2.{number}:2223")];

        Assert.Null((_bundle with { Hsms = hsms, NextClusterKey = new string('B', 64) }).FindInvalidMember());
        Assert.NotNull((_bundle with { Hsms = [.. hsms, "192.0.2.200:2223"] }).FindInvalidMember());
        Assert.Equal("next_cluster_key", (_bundle with { NextClusterKey = "abcd" }).FindInvalidMember());
        Assert.NotNull((_bundle with { Endpoint = null }).FindInvalidMember());
    }

    [Fact]
    public async Task Bundle_names_the_HSMs_of_all_machines_and_the_first_full_name_of_the_endpoint()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        var hsm = site.Layout.Hsm(site.Hsm.Deployed.Id);
        HsmPlace.Keep(hsm, [new("hsm-zzzzzzzzzzz", "127.0.0.9", 2224, "b")]);
        await File.WriteAllTextAsync(Path.Combine(hsm, "cluster.crt"), ScriptedServingHsm.Authority, cancel);
        var files = new EndpointFiles(site.Layout);
        files.CreateFolder();
        files.WriteAuthority("of the endpoint");
        Assert.Null((await Bundle.CreateAsync(site.Layout, site.Cluster, cancel)).EndpointCa);
        files.Write(new(1, "127.0.0.2", 2226, "xx-test-1", PlainHttp: false) { Names = "*.example.com,kms.example.com,other.example.com" });

        var bundle = await Bundle.CreateAsync(site.Layout, site.Cluster, cancel);

        Assert.Equal($"{site.EndPoint} 127.0.0.9:2224", string.Join(' ', bundle.Hsms));
        Assert.Equal("https://kms.example.com:2226 xx-test-1 of the endpoint", $"{bundle.Endpoint} {bundle.Region} {bundle.EndpointCa}");

        // The names of a drill lead to production.
        files.Write(files.Read()! with { IsOfDrill = true });
        Assert.Equal("https://127.0.0.2:2226", (await Bundle.CreateAsync(site.Layout, site.Cluster, cancel)).Endpoint);
    }

    [Fact]
    public void UpdateFrom_keeps_the_name_and_the_date_of_an_application_without_an_access_key()
    {
        var newer = _bundle with { Endpoint = null, Region = null };
        var own = newer with { Pin = null, Application = "shop", AccessKeyId = null, SecretAccessKey = null, Issued = DateTimeOffset.UnixEpoch };

        Assert.Equal(own, own.UpdateFrom(newer));
        Assert.False(own.IsSame(newer));
        Assert.False(own.IsSame(own with { Hsms = ["192.0.2.9:2223"] }));
    }

    [Fact]
    public void Bundle_needs_no_CA_when_its_endpoint_has_no_TLS() =>
        Assert.Null((_bundle with { Endpoint = "http://kms.example", EndpointCa = null }).FindInvalidMember());

    private void Change(string member, string? json)
    {
        var content = JsonNode.Parse(File.ReadAllText(BundleFile))!.AsObject();
        Assert.True(content.Remove(member));
        if (json is not null)
        {
            content[member] = JsonNode.Parse(json.Replace('\'', '"'));
        }

        File.WriteAllText(BundleFile, content.ToJsonString());
    }

    private void AssertRefused(string reason)
    {
        var message = Assert.Throws<RefusalException>(() => Bundle.Read(BundleFile)).Message;
        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-", message, StringComparison.Ordinal);
    }
}
