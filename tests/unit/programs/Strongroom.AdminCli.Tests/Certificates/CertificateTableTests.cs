using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Certificates;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Rules;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.ServiceHost.Monitoring;
using Strongroom.WebConsole;
using Strongroom.Xks;

namespace Strongroom.AdminCli.Tests.Certificates;

/// <summary>A deployment's files with one certificate of every kind.</summary>
public sealed class CertificateTableTests : IDisposable
{
    private static readonly DateTimeOffset End = new(2040, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string[] Kinds =
    [
        .. typeof(CertificateKind)
            .GetProperties(BindingFlags.Public | BindingFlags.Static)
            .Select(kind => ((CertificateKind)kind.GetValue(null)!).Name)
            .Order(),
    ];
    private readonly TemporaryDirectory _folder = new();
    private readonly TcpListener _member = new(IPAddress.Loopback, 0);
    private readonly X509Certificate2 _certificate = Issue(End);

    private Layout Layout => new(_folder.Path);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(91, false, false)]
    [InlineData(89, true, false)]
    [InlineData(0.1, true, false)]
    [InlineData(-0.1, true, true)]
    public async Task Every_kind_is_announced_90_days_ahead_and_is_a_fault_after_its_end(double daysLeft, bool isAnnounced, bool isFault)
    {
        var table = new CertificateTable(Layout, new ConsoleFiles(Layout).Certificates);
        var certificates = await table.ReadAsync(Deploy(), Cancel);

        Assert.Equal(Kinds, certificates.Select(one => one.Kind.Name).Distinct().Order());
        var findings = CertificateRules.Find(Layout, certificates, End.AddDays(-daysLeft)).ToArray();
        Assert.Equal(isAnnounced ? certificates.Length : 0, findings.Length);
        Assert.All(findings, finding =>
            Assert.Equal(
                (isFault, true, true),
                (finding.IsFault, finding.Text.Contains("2040-01-01", StringComparison.Ordinal), finding.Remedy is { Length: > 0 })
            )
        );
    }

    [Fact]
    public async Task Metrics_have_every_kind_that_the_HSMs_do_not_report_themselves()
    {
        Deploy();

        var metrics = await MetricsServer.ReadCertificatesAsync(new CertificateTable(Layout, new ConsoleFiles(Layout).Certificates), Cancel);

        Assert.Equal(Kinds.Except(["client-ca"]), metrics.Select(metric => metric.Name.Split('"')[1]).Distinct().Order());
        Assert.All(metrics, metric => Assert.Equal((ulong)End.ToUnixTimeSeconds(), metric.Value));
    }

    [Fact]
    public async Task Unreadable_certificate_is_reported_and_a_damaged_settings_file_hides_no_other_row()
    {
        var hsms = Deploy();
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "endpoint", "server.crt"), "damaged", Cancel);
        await File.WriteAllTextAsync(Path.Combine(_folder.Path, "kms", "kms.json"), "{", Cancel);
        var table = new CertificateTable(Layout, new ConsoleFiles(Layout).Certificates);

        var certificates = await table.ReadAsync(hsms, Cancel);

        Assert.Equal(Kinds.Where(kind => !kind.StartsWith("kms-", StringComparison.Ordinal)), certificates.Select(one => one.Kind.Name).Distinct().Order());
        Assert.Contains(
            "the endpoint certificate can't be read",
            Assert.Single(CertificateRules.Find(Layout, certificates, End.AddYears(-1))).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Chain_ends_with_its_first_certificate_and_a_list_of_authorities_with_its_last()
    {
        using var later = Issue(End.AddYears(1));
        var file = Write("both.crt", $"{later.ExportCertificatePem()}\n{_certificate.ExportCertificatePem()}");

        Assert.Equal((End, End.AddYears(1)), (CertificateDates.ReadChainExpiry(file), CertificateDates.ReadLastExpiry(file)));
        Assert.Equal(End, DatedCertificate.OfChain(CertificateKind.Cluster, "c", file).Expires);
    }

    [Fact]
    public void Manual_has_a_row_for_every_kind()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Folder, "docs", "operate/certificates.md"));
        Assert.All(Kinds, kind => Assert.Contains($"`{kind}`", page, StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _member.Dispose();
        _certificate.Dispose();
        _folder.Dispose();
    }

    private HsmStatus[] Deploy()
    {
        Layout.Create();
        var (own, foreign, hsm) = (ClusterId.New(), ClusterId.New(), HsmId.New());
        DeploymentFile.Change(Layout, deployment =>
            deployment with
            {
                Clusters = [new DeployedCluster(own.Value, "FIPS", End) { Etcd = [] }, new DeployedCluster(foreign.Value, "FIPS", End)],
                Hsms = [new HsmRecord(hsm.Value, foreign.Value, "127.0.0.1", "file", "a")],
            }
        );
        foreach (var name in (string[])["cluster", "customerCA", "owner-hardware", "manufacturer-hardware", "owner-root", "manufacturer-root"])
        {
            Write($"hsms/{hsm}/{name}.crt");
        }

        _member.Start();
        _ = AnswerAsync();
        var (any, key) = (Write("any.crt"), Write("any.key", _certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));
        var store = new EtcdAccess([_member.LocalEndpoint.ToString()!], any, any, key).StoreOf(foreign);
        Write($"hsms/{hsm}/hsm.json", $$"""{"store": "{{store}}", "audit": {"forward": [{"ca": "{{any}}"}] } }""");
        Write($"clusters/{own}/etcd/ca.crt");
        Write("client/strongroom-pkcs11.json", $$"""{"clusters": [{"cluster_id": "{{foreign}}", "ca_file": "{{any}}", "client_cert_path": "{{any}}"}]}""");
        Write("client/endpoint-ca.crt");
        Write("endpoint/server.crt");
        Write("endpoint/endpoint.json", "{}");
        Write(
            "kms/kms.json",
            $$"""{"format": 1, "cluster": "{{foreign}}", "server": "kms", "proxy_authorities": "{{any}}", "proxy_client_certificate": "{{any}}", "proxy_client_key": "{{key}}", "attestation_authorities": "{{any}}"}"""
        );
        new ConsoleFiles(Layout).Write(
            new ConsoleSettings(1, "127.0.0.1:2280", 30, [])
            {
                Certificate = any,
                Key = key,
                Provider = new("https://login.example", "id", "groups", "", [new("group", "role")]) { Authorities = File.ReadAllText(any) },
            }
        );
        XksSetup.FileOf(Layout).Change(_ => new XksRecord(1, foreign.Value, "127.0.0.1:1", any, key, "user", "password") { ClientAuthority = any });

        // The first certificate is not listed, because it has expired and its successor was used.
        new KmipCertificateDates(Layout).Write(
            [
                new(
                    "account",
                    "region",
                    "db1",
                    "id",
                    "arn",
                    "scope",
                    "key",
                    [new("a", End.AddYears(-2)), new("b", End, End.AddYears(-1)), new("c", End.AddMilliseconds(1))]
                ),
            ],
            End.AddYears(-1)
        );
        var report = new Strongroom.Metrics.HsmReport { TrustAnchors = new() { ["2"] = End } };
        return [new HsmStatus(hsm.Value, foreign.Value, HsmRunState.Active, "", "file", "127.0.0.1", null, true, 1, 1, 1, 1, 1, report)];
    }

    // A member of etcd, as far as the handshake. The client refuses its certificate, as it refuses an expired one.
    private async Task AnswerAsync()
    {
        using var client = await _member.AcceptTcpClientAsync(Cancel);
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(_certificate);
    }

    private string Write(string name, string? text = null)
    {
        var file = Path.Combine(_folder.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text ?? _certificate.ExportCertificatePem());
        return file;
    }

    private static X509Certificate2 Issue(DateTimeOffset end)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=any", key, HashAlgorithmName.SHA256).CreateSelfSigned(end.AddYears(-30), end);
    }
}
