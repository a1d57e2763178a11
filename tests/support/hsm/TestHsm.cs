using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;

namespace Strongroom.Tests;

/// <summary>A cluster of one HSM with an active admin, created by the same steps that a customer takes. Shared by the tests of a class.</summary>
public sealed class TestHsm : IAsyncLifetime
{
    public const string Hsm = "hsm-testtesttes";
    public const string Cluster = "cluster-testtesttes";
    private readonly TestFolder _folder = new();
    private HsmProcess? _process;
    private string? _clusterCertificate;

    internal HsmProcess Process => _process!;

    internal TestAuthority Customer { get; } = new("customer");

    internal string State => _folder.File("h");

    internal IPEndPoint EndPoint { get; } = new(RandomLoopback(), 2223);

    internal string KeySha256 => ClusterTrust.KeySha256(X509Certificate2.CreateFromPem(_clusterCertificate));

    internal HsmClientOptions Options =>
        new()
        {
            ClusterId = Cluster,
            Hsms = [EndPoint],
            Trust = Trust(Customer, KeySha256),
            ReachWithin = TimeSpan.FromSeconds(60),
        };

    public async ValueTask InitializeAsync()
    {
        await CreateAsync(State, EndPoint.Address);
        _process = await HsmProcess.RunAsync(State, Program);
        await using var control = new ControlClient(Path.Combine(State, "control.sock"));
        await CertifyAsync(control);
        var code = await control.CreateClusterAsync(Cluster, Mode);
        _clusterCertificate = Customer.Sign((await control.GetCertificatesAsync()).ClusterCsr);
        await control.InitializeAsync(_clusterCertificate, Customer.Pem);
        await using var client = new HsmClient(Options);
        await client.ActivateAsync(Encoding.ASCII.GetBytes(code), "adminpassword"u8.ToArray());
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        Customer.Dispose();
        _folder.Dispose();
    }

    /// <summary>The cluster's mode: FIPS or NON_FIPS.</summary>
    internal string Mode { get; init; } = "FIPS";

    internal string Folder => _folder.Path;

    /// <summary>What runs the HSM, as <see cref="HsmProcess.RunAsync"/> takes it; from the next start on.</summary>
    internal string[] Program { get; set; } = [];

    /// <summary>Reads one number of /metrics.</summary>
    internal async Task<long> MetricAsync(string name)
    {
        using var http = new HttpClient();
        var text = await http.GetStringAsync(new Uri($"http://{EndPoint.Address}:9223/metrics"), TestContext.Current.CancellationToken);
        return long.Parse(
            text.Split('\n').Single(l => l.StartsWith(name + " ", StringComparison.Ordinal)).Split(' ')[1],
            System.Globalization.CultureInfo.InvariantCulture
        );
    }

    /// <summary>Waits until the given number of connections are open.</summary>
    internal Task WaitForConnectionsAsync(long count) => Waiting.ForAsync(() => MetricAsync("strongroom_connections"), open => open == count);

    internal async Task RestartAsync()
    {
        Process.Kill();
        await Process.ExitAsync();
        await Process.DisposeAsync();
        _process = await HsmProcess.RunAsync(State, Program);
        await _process.WaitForAsync(State, description => description.State == (ulong)Wire.HsmState.Active);
    }

    /// <summary>Gives the cluster another key for TLS. Clients that expect the old key can no longer connect.</summary>
    internal async Task ExchangeKeyAsync()
    {
        await using var admin = new HsmClient(Options);
        await admin.LoginAsync(Wire.UserType.So, "admin", "adminpassword"u8.ToArray());
        var certificate = Customer.Sign((await admin.CallAsync<Wire.RequestNextKeyRequest, Wire.RequestNextKeyReply>(new())).Csr);
        await admin.CallAsync<Wire.InstallCertificateRequest, Wire.InstallCertificateReply>(new(certificate, Customer.Pem));
        _clusterCertificate = certificate;
    }

    internal static ClusterTrust Trust(TestAuthority authority, string? keySha256) => new([X509Certificate2.CreateFromPem(authority.Pem)], keySha256);

    internal static async Task CreateAsync(string state, IPAddress address, string rootOfTrust = "file", string? passphrase = null)
    {
        string[] arguments =
        [
            "create",
            "--state",
            state,
            "--hsm",
            Hsm,
            "--address",
            address.ToString(),
            "--store",
            state + ".store/store.db",
            "--root-of-trust",
            rootOfTrust,
        ];
        var (code, error) = await HsmProcess.DoAsync(passphrase is null ? arguments : [.. arguments, "--passphrase-stdin"], passphrase);
        Assert.True(code == 0, error);
    }

    internal static async Task CertifyAsync(ControlClient control)
    {
        using var owner = new TestAuthority("owner root");
        using var manufacturer = new TestAuthority("manufacturer root");
        var request = await control.GetIdentityRequestAsync();
        await control.InstallIdentityAsync(owner.Sign(request, authority: true), manufacturer.Sign(request, authority: true));
    }

    // Every address of 127.0.0.0/8 is local. Random ones keep tests that run at the same time apart.
    internal static IPAddress RandomLoopback() =>
        new([127, (byte)RandomNumberGenerator.GetInt32(16, 250), (byte)RandomNumberGenerator.GetInt32(0, 256), (byte)RandomNumberGenerator.GetInt32(1, 255)]);
}
