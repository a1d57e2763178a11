using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Deployment.Machines.Etcd.Configuration;

namespace Strongroom.Simulation.Machines;

/// <summary>An etcd with one member. It does not use the C library, so it sees real time and no fault of the disk.</summary>
internal sealed class EtcdServer
{
    private const int ClientPort = 2379,
        PeerPort = 2380;

    private readonly IPAddress _address = HsmAddress.Choose(new HashSet<string>(), ClientPort, PeerPort);
    private Process? _process;

    /// <summary>Creates one certificate for the CA, the member and its clients. It is valid in both real and simulated time.</summary>
    public EtcdServer(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=etcd", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(_address);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var certificate = request.CreateSelfSigned(Clock.Real.AddYears(-30), Clock.Real.AddYears(200));
        var file = Path.Combine(folder, "etcd.crt");
        Access = new([$"{_address}:{ClientPort}"], file, file, Path.Combine(folder, "etcd.key"));
        File.WriteAllText(file, certificate.ExportCertificatePem());
        File.WriteAllText(Access.Key, key.ExportPkcs8PrivateKeyPem());
    }

    public static string Data => Path.Combine(Disk.Root, "etcd");

    public EtcdAccess Access { get; }

    public async Task StartAsync()
    {
        var (clients, peers) = ($"https://{Access.Endpoints[0]}", $"http://{_address}:{PeerPort}");
        _process ??= Process.Start(
            "etcd",
            [
                $"--data-dir={Data}",
                "--logger=zap",
                "--log-outputs=/dev/null",
                $"--listen-client-urls={clients}",
                $"--advertise-client-urls={clients}",
                $"--listen-peer-urls={peers}",
                $"--initial-advertise-peer-urls={peers}",
                $"--initial-cluster=default={peers}",
                $"--cert-file={Access.Certificate}",
                $"--key-file={Access.Key}",
            ]
        );
        while (HsmAddress.FindBindError(_address, ClientPort) is null && !_process.HasExited)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
        }
    }

    public void Kill()
    {
        using var process = Interlocked.Exchange(ref _process, null);
        process?.Kill();
        process?.WaitForExit();
    }
}
