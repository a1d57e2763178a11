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

    /// <summary>Whether <see cref="WriteUnknownHsms"/> was called since the HSM's start.</summary>
    public bool AreUnknownHsmsCurrent => File.GetLastWriteTimeUtc(UnknownHsmsFile) >= LastStart;

    /// <summary>Whether the servers have read the whole list of backups since the sealed HSM's start.</summary>
    public bool HasReadRepository => AreUnknownHsmsCurrent && ReadBackupWarning() is null or "";

    /// <summary>Whether a restore that is not a drill has created the HSM.</summary>
    public bool ReplacesLostSite => File.Exists(ReplacementFile);

    private string ReplacementFile => PathOf("backup-due");

    private string UnknownHsmsFile => PathOf("backup-strangers");

    private string ReachedEpochFile => PathOf("backup-epoch");

    private string BackupWarningFile => PathOf(ForkFiles.BackupCheckName);

    public void MarkReplacesLostSite() => PrivateFile.Write(ReplacementFile, "");

    public string? ReadCertificate() => IfPresent.ReadText(CertificateFile);

    /// <summary>Returns the certificate of the HSM's identity from the owner's CA.</summary>
    public string? ReadIdentity() => IfPresent.ReadText(PathOf("owner-hardware.crt"));

    public string? ReadTrustAnchor() => IfPresent.ReadText(TrustAnchorFile);

    /// <summary>Returns the request for the cluster's certificate. Null until the HSM has the cluster's key.</summary>
    public string? ReadRequest() => IfPresent.ReadText(PathOf("cluster.csr"));

    /// <summary>Returns why the store may be older than the repository's newest backup. Null or empty if there is no such doubt.</summary>
    public string? ReadBackupWarning() => IfPresent.ReadText(BackupWarningFile);

    public void WriteBackupWarning(string text) => PrivateFile.WriteIfChanged(BackupWarningFile, text);

    public void DeleteBackupWarning()
    {
        File.Delete(BackupWarningFile);
        File.Delete(UnknownHsmsFile);
    }

    /// <summary>Returns the id of a backup that unknown HSMs have made, followed by their ids. Empty if none.</summary>
    public string[] ReadUnknownHsms() => IfPresent.ReadText(UnknownHsmsFile)?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    public void WriteUnknownHsms(string[] backupAndHsms) => PrivateFile.Write(UnknownHsmsFile, string.Join(' ', backupAndHsms));

    /// <summary>Returns the store's epoch at the last check that found no later epoch in the backup repository.</summary>
    /// <returns>Null if no such check is recorded.</returns>
    public ulong? ReadReachedEpoch() => ulong.TryParse(IfPresent.ReadText(ReachedEpochFile), out var epoch) ? epoch : null;

    public void WriteReachedEpoch(ulong epoch) => PrivateFile.Write(ReachedEpochFile, $"{epoch}");

    /// <summary>Deletes the members of etcd that the HSM has learned, so that it uses those in its hsm.json.</summary>
    public void ForgetEtcdMembers() => File.Delete(PathOf(FollowedAddresses.EtcdFileName));

    private string PathOf(string name) => Path.Combine(layout.Hsm(hsm), name);
}
