using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Strongroom.Deployment;
using Strongroom.Deployment.Clients.Bundles;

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
