using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.AdminCli.Tests.Servers;

public sealed class EndpointCertificateTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly Messages _log = [];
    private readonly EndpointFiles _files;
    private readonly EndpointSetup _setup;
    private readonly IdentityStore _identities;

    public EndpointCertificateTests()
    {
        var layout = new Layout(_folder.Path);
        (_files, _setup) = (new(layout), new(layout, TimeProvider.System));
        _setup.CreateIfMissing();
        _identities = new(_files.Folder);
    }

    public static TheoryData<string> Faults => ["missing", "empty", "cut", "loop of links", "other key", "short key", "only for clients"];

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task Endpoint_keeps_its_certificate_until_a_usable_one_replaces_it(string fault)
    {
        await using var server = Start();
        var first = ReadCertificate();

        Cause(fault);
        Assert.Equal((first, first), (await CertificateOfAsync(server), await CertificateOfAsync(server)));
        Assert.Contains(_files.Certificate, Assert.Single(_log), StringComparison.Ordinal);

        File.Delete(_files.Certificate);
        _setup.Certify(null);
        Assert.Equal(ReadCertificate(), await CertificateOfAsync(server));
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void Start_fails_before_the_first_connection_when_the_certificate_is_unusable(string fault)
    {
        Cause(fault);
        Assert.Contains(_files.Certificate, Assert.Throws<CryptographicException>(Start).Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _folder.Dispose();
    }

    private ApiServer Start() =>
        ApiServer.Start(
            new(IPAddress.Loopback, 0),
            new(_files.Certificate, _files.Key, _log),
            _identities,
            [],
            NullLoggerFactory.Instance,
            TimeProvider.System
        );

    private void Cause(string fault)
    {
        var old = ReadCertificate();
        File.Delete(_files.Certificate);
        if (fault == "loop of links")
        {
            File.CreateSymbolicLink(_files.Certificate, _files.Certificate);
        }
        else if (fault != "missing")
        {
            File.WriteAllText(
                _files.Certificate,
                fault switch
                {
                    "empty" => "",
                    "cut" => old[..200],
                    _ => Issue(fault),
                }
            );
        }
    }

    private string Issue(string fault)
    {
        using var key = RSA.Create(fault == "short key" ? 512 : 2048);
        if (fault != "other key")
        {
            File.WriteAllText(_files.Key, key.ExportPkcs8PrivateKeyPem());
        }

        var request = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var usage = new Oid(fault == "only for clients" ? "1.3.6.1.5.5.7.3.2" : "1.3.6.1.5.5.7.3.1");
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([usage], critical: false));
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        return certificate.ExportCertificatePem();
    }

    private string ReadCertificate() => File.ReadAllText(_files.Certificate).Trim();

    private static async Task<string?> CertificateOfAsync(ApiServer server)
    {
        string? served = null;
        using var handler = new HttpClientHandler { UseProxy = false };
        handler.ServerCertificateCustomValidationCallback = (_, certificate, _, _) => (served = certificate?.ExportCertificatePem()) is not null;
        using var client = new HttpClient(handler);
        using var answer = await client.GetAsync(new Uri(server.Url, "healthz"), TestContext.Current.CancellationToken);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        return served;
    }

    private sealed class Messages : List<string>, ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Add(formatter(state, exception));
    }
}
