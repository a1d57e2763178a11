using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>
/// DIR/clusters/CLUSTER/machine: this machine's identity, the certificates of the machines that it trusts, and its member's data. There is no CA: each machine
/// signs its own certificate, and the others pin it. So a stolen machine can certify nobody, and nothing expires while a machine is sealed.
/// </summary>
public sealed class MemberFiles(Layout layout, ClusterId cluster)
{
    private const string FolderName = "machine";

    public string Folder { get; } = Path.Combine(layout.Cluster(cluster), FolderName);

    public string Certificate => Path.Combine(Folder, "machine.crt");

    public string Key => Path.Combine(Folder, "machine.key");

    /// <summary>The certificates of all machines, including this one.</summary>
    public string Trusted => Path.Combine(Folder, "trusted.crt");

    public string Log => Path.Combine(Folder, "etcd.log");

    /// <summary>Identifies the certificates with which the member has last started. etcd reads them only then.</summary>
    public string LoadedTrustHash => IfPresent.ReadText(LoadedFile) ?? "";

    public bool IsTrustLoaded => LoadedTrustHash == HashOf(File.ReadAllText(Trusted));

    private string LoadedFile => Path.Combine(Folder, "trusted.loaded");

    private string VersionFile => Path.Combine(Folder, "etcd.version");

    // Exists from the creation of a learner until just before it gets a vote.
    private string LearnerFile => Path.Combine(Folder, "learner");

    public static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public string DataFolderOf(string store) => Path.Combine(Folder, $"data-{store}");

    /// <summary>Whether the member has etcd's log, or is a learner, which may start without data.</summary>
    /// <remarks>Without its log, a voter would forget its writes, and could elect a leader that lacks them.</remarks>
    public bool CanStart(string store) =>
        File.Exists(LearnerFile) || IfPresent.ListFiles(Path.Combine(DataFolderOf(store), "member", "wal"), "*.wal") is not [];

    public void SetLearnerMarker(bool isLearner)
    {
        if (isLearner)
        {
            PrivateFile.Write(LearnerFile, "");
        }
        else
        {
            IfPresent.DeleteFileDurably(LearnerFile);
        }
    }

    /// <summary>Lists the data folders of the current etcd cluster and of earlier ones.</summary>
    public string[] ListData() => IfPresent.ListFolders(Folder, "data-*");

    /// <summary>Creates a new identity, which trusts only itself. The member must not run.</summary>
    public void CreateIdentity(string name, IPAddress address)
    {
        Directory.CreateDirectory(layout.Cluster(cluster), PrivateFile.OwnerOnlyDirectory);
        Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);
        var (key, certificate) = GenerateIdentity(name, address);
        PrivateFile.Write(Key, key);
        PrivateFile.Write(Certificate, certificate);
        WriteTrusted(certificate);
        SaveLoadedTrustHash(certificate);
        File.Delete(VersionFile);
    }

    /// <summary>Returns a new private key and its certificate, in PEM.</summary>
    /// <param name="former">An earlier address. Outgoing connections may use it while the machine still has it.</param>
    internal static (string Key, string Certificate) GenerateIdentity(string name, IPAddress address, IPAddress? former = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}, OU={ResourceName.Generate()}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(address);

        // etcd compares a peer's certificate with the address from which the peer connects.
        if (IPAddress.IsLoopback(address))
        {
            names.AddIpAddress(IPAddress.Loopback);
        }

        if (former is not null)
        {
            names.AddIpAddress(former);
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        OidCollection usages = [EtcdCertificates.ServerAuthentication, EtcdCertificates.ClientAuthentication];
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));

        // The certificate is pinned, and must not expire while a machine is sealed.
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch.AddDays(1), DateTimeOffset.UnixEpoch.AddYears(7000));
        return (key.ExportPkcs8PrivateKeyPem() + "\n", certificate.ExportCertificatePem() + "\n");
    }

    public void WriteTrusted(string certificates) => PrivateFile.WriteIfChanged(Trusted, certificates);

    public void SaveLoadedTrustHash(string certificates) => PrivateFile.Write(LoadedFile, HashOf(certificates));

    internal static IEnumerable<MemberFiles> ListAll(Layout layout) =>
        from folder in IfPresent.ListFolders(layout.Clusters)
        where ResourceName.IsValid(Path.GetFileName(folder), "cluster-") && Directory.Exists(Path.Combine(folder, FolderName))
        select new MemberFiles(layout, ClusterId.Parse(Path.GetFileName(folder)));

    /// <summary>Reads the file that <see cref="WriteVersion"/> wrote. Null if it is missing or damaged.</summary>
    internal MemberVersion? ReadVersion()
    {
        var words = IfPresent.ReadTextIfReadable(VersionFile)?.Trim().Split(' ');
        return words is [var store, var number, var state] && Version.TryParse(number, out var version)
            ? new(store, version, IsRefused: state == "refused")
            : null;
    }

    internal void WriteVersion(MemberVersion lastRun) =>
        PrivateFile.Write(VersionFile, $"{lastRun.Store} {lastRun.Version} {(lastRun.IsRefused ? "refused" : "ran")}\n");

    internal void AppendToLog(string line) => File.AppendAllText(Log, line + "\n");

    internal string ReadCertificate() => File.ReadAllText(Certificate);

    internal string ReadTrusted() => File.ReadAllText(Trusted);

    internal byte[] ReadKey() => File.ReadAllBytes(Key);

    internal X509Certificate2 LoadIdentity() => X509Certificate2.CreateFromPemFile(Certificate, Key);

    /// <summary>Deletes the member's data folders.</summary>
    /// <param name="except">The id of the etcd cluster whose folder is kept. Null deletes all.</param>
    internal void DeleteData(string? except)
    {
        SetLearnerMarker(isLearner: false);
        foreach (var folder in ListData().Where(folder => except is null || folder != DataFolderOf(except)))
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
