using Strongroom.Store.Anchors;

namespace Strongroom.Deployment.Disk.Clusters;

/// <summary>The files in an HSM's folder that describe its cluster. They can also be read while the HSM is sealed or down.</summary>
internal sealed class HsmClusterFiles(Layout layout, HsmId hsm)
{
    public bool HasFolder => Directory.Exists(layout.Hsm(hsm));

    /// <summary>When the HSM last started. Each start creates its socket again.</summary>
    public DateTime LastStart => File.GetLastWriteTimeUtc(layout.ControlSocket(hsm));

    public string CertificateFile => PathOf("cluster.crt");

    public string TrustAnchorFile => PathOf("customerCA.crt");

    /// <summary>Whether <see cref="WriteStrangers"/> was called since the HSM's start.</summary>
    public bool AreStrangersCurrent => File.GetLastWriteTimeUtc(StrangersFile) >= LastStart;

    private string StrangersFile => PathOf("backup-strangers");

    private string BackupWarningFile => PathOf(ForkFiles.BackupCheckName);

    public string? ReadCertificate() => Read(CertificateFile);

    /// <summary>Returns the certificate of the HSM's identity from the owner's CA.</summary>
    public string? ReadIdentity() => Read(PathOf("owner-hardware.crt"));

    public string? ReadTrustAnchor() => Read(TrustAnchorFile);

    /// <summary>Returns the request for the cluster's certificate. Null until the HSM has the cluster's key.</summary>
    public string? ReadRequest() => Read(PathOf("cluster.csr"));

    /// <summary>Returns why the store may be older than the repository's newest backup. Null or empty if there is no such doubt.</summary>
    public string? ReadBackupWarning() => Read(BackupWarningFile);

    public void WriteBackupWarning(string text)
    {
        if (ReadBackupWarning() != text)
        {
            PrivateFile.Write(BackupWarningFile, text);
        }
    }

    public void DeleteBackupWarning()
    {
        File.Delete(BackupWarningFile);
        File.Delete(StrangersFile);
    }

    /// <summary>Returns a backup in the repository that unknown HSMs have made, followed by those HSMs. Empty if there is none.</summary>
    public string[] ReadStrangers() => Read(StrangersFile)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    public void WriteStrangers(string[] words) => PrivateFile.Write(StrangersFile, string.Join(' ', words));

    /// <summary>Deletes the members of etcd that the HSM has learned, so that it uses those in its hsm.json.</summary>
    public void ForgetEtcdMembers() => File.Delete(PathOf(FollowedAddresses.EtcdFileName));

    private static string? Read(string file) => File.Exists(file) ? File.ReadAllText(file) : null;

    private string PathOf(string name) => Path.Combine(layout.Hsm(hsm), name);
}
