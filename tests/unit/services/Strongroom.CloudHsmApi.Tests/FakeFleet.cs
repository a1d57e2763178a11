using System.Net;
using Strongroom.CloudHsmApi.Hsms;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Creation;
using Strongroom.Deployment.Backups.Uploads;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>Fake HSMs that have only a name and a state. They outlive the API's process, as real ones do.</summary>
internal sealed class FakeFleet : IHsmFleet, IBackupFiles
{
    private const long Bytes = 1000;

    // Steps for different clusters and backups are done at the same time.
    private readonly Lock _lock = new();
    private readonly List<DeployedCluster> _clusters = [];
    private readonly List<(HsmRecord Record, HsmState? State)> _hsms = [];
    private int _codes;

    /// <summary>Called before and after each step that changes something, with its name; what it throws ends the step.</summary>
    public Action<string> Interrupt { get; set; } = _ => { };

    /// <summary>What <see cref="CheckNewAsync"/> and <see cref="CheckRemovalAsync"/> refuse with.</summary>
    public string? Refusal { get; set; }

    /// <summary>Whether a cluster's last HSM must stay, as where the KMS makes its keys.</summary>
    public bool KeepsLast { get; set; }

    /// <summary>Whether every cluster has a KMS.</summary>
    public bool IsKmsCreated { get; set; }

    /// <summary>Why backups lack the KMS; null if they have it.</summary>
    public string? KmsFault { get; set; }

    /// <summary>Backups that have a file, by id.</summary>
    public HashSet<string> Files { get; } = [];

    /// <summary>What the last restored HSM was made from.</summary>
    public string? Restored { get; private set; }

    public DeploymentRecord Read()
    {
        lock (_lock)
        {
            return new DeploymentRecord(DeploymentRecord.CurrentFormat, [.. _clusters], [.. _hsms.Select(hsm => hsm.Record)]);
        }
    }

    /// <summary>Creates a cluster with one HSM, as the command line does.</summary>
    public string MakeByCommand(HsmState state, DateTimeOffset created)
    {
        var cluster = new DeployedCluster(ClusterId.New().Value, "NON_FIPS", created);
        Add(cluster, HsmId.New().Value, "a", state);
        return cluster.Cluster;
    }

    /// <summary>As `restore` does.</summary>
    public void RestoreByCommand(string cluster) => Add(new DeployedCluster(cluster, "NON_FIPS", default), HsmId.New().Value, "a", HsmState.Active);

    public void DeleteByCommand(string cluster)
    {
        lock (_lock)
        {
            _hsms.RemoveAll(hsm => hsm.Record.Cluster == cluster);
            _clusters.RemoveAll(known => known.Cluster == cluster);
        }
    }

    /// <summary>As `hsm delete` does.</summary>
    public void RemoveByCommand(string hsm)
    {
        lock (_lock)
        {
            _hsms.RemoveAll(known => known.Record.Hsm == hsm);
        }
    }

    /// <summary>All HSMs of a cluster reach a state; null: they no longer answer.</summary>
    public void Set(string cluster, HsmState? state)
    {
        lock (_lock)
        {
            for (var i = 0; i < _hsms.Count; i++)
            {
                _hsms[i] = _hsms[i].Record.Cluster == cluster ? (_hsms[i].Record, state) : _hsms[i];
            }
        }
    }

    /// <summary>One HSM reaches a state; null: it no longer answers.</summary>
    public void SetOne(string hsm, HsmState? state)
    {
        lock (_lock)
        {
            var at = _hsms.FindIndex(known => known.Record.Hsm == hsm);
            _hsms[at] = (_hsms[at].Record, state);
        }
    }

    /// <summary>Runs once, after the HSMs have answered and before the caller gets their answers.</summary>
    public Func<Task>? DuringNextDescription { get; set; }

    public async Task<ClusterSnapshot> DescribeAsync(string cluster, CancellationToken cancel)
    {
        var (snapshot, meanwhile) = (Describe(cluster), DuringNextDescription);
        DuringNextDescription = null;
        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        return snapshot;
    }

    private ClusterSnapshot Describe(string cluster)
    {
        lock (_lock)
        {
            return new ClusterSnapshot([
                .. _hsms
                    .Where(hsm => hsm.Record.Cluster == cluster)
                    .Select(hsm => new HsmSnapshot(
                        hsm.Record.Hsm,
                        hsm.Record.Zone,
                        hsm.Record.Address,
                        hsm.State,
                        hsm.State is null ? "It does not answer." : ""
                    )),
            ]);
        }
    }

    public Task<GetCertificatesReply?> ReadCertificatesAsync(string cluster, ClusterSnapshot snapshot, CancellationToken cancel) =>
        Task.FromResult<GetCertificatesReply?>(
            snapshot.Hsms.Length == 0 ? null
            : snapshot.Stage == ClusterStage.New ? new GetCertificatesReply("csr", "hsm", "owner", "manufacturer", "", "")
            : new GetCertificatesReply("", "hsm", "owner", "manufacturer", "certificate", "ca")
        );

    public Task CheckNewAsync(ClusterEntry cluster, string zone, IPAddress? address, CancellationToken cancel) =>
        CheckRemovalAsync(cluster, "", isLast: false, cancel);

    public Task CheckRemovalAsync(ClusterEntry cluster, string hsm, bool isLast, CancellationToken cancel) =>
        Refusal is not null ? throw new RefusalException(Refusal)
        : isLast && KeepsLast ? throw new RefusalException("It is the last one.")
        : Task.CompletedTask;

    public Task<string> CreateClusterAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        Do("bear", () =>
        {
            DeleteByCommand(cluster.Cluster);
            Add(cluster.ToDeployed(), wanted.Hsm, wanted.Zone, HsmState.Uninitialized);
        });
        return Task.FromResult($"code {Interlocked.Increment(ref _codes)}");
    }

    public Task RestoreAsync(ClusterEntry cluster, HsmTask wanted, BackupEntry backup, CancellationToken cancel)
    {
        Do("restore", () =>
        {
            Assert.Contains(backup.Backup, Files);
            DeleteByCommand(cluster.Cluster);
            Add(cluster.ToDeployed(), wanted.Hsm, wanted.Zone, HsmState.Unaccepted);
            Restored = backup.Backup;
        });
        return Task.CompletedTask;
    }

    public Task JoinAsync(ClusterEntry cluster, HsmTask wanted, CancellationToken cancel)
    {
        Do("join", () => Add(cluster.ToDeployed(), wanted.Hsm, wanted.Zone, HsmState.Active));
        return Task.CompletedTask;
    }

    public Task InitializeAsync(ClusterEntry cluster, string signedCert, string trustAnchor, CancellationToken cancel)
    {
        Do("initialize", () => Set(cluster.Cluster, HsmState.Initialized));
        return Task.CompletedTask;
    }

    public Task RemoveAsync(ClusterEntry cluster, string hsm, bool mayBeLast, CancellationToken cancel)
    {
        Do("remove", () =>
        {
            lock (_lock)
            {
                if (
                    !mayBeLast
                    && _hsms.Where(known => known.Record.Cluster == cluster.Cluster).All(known => known.Record.Hsm == hsm)
                    && _hsms.Any(known => known.Record.Hsm == hsm)
                )
                {
                    throw new RefusalException("It is the last one.", Problem.LastHsm, cluster.Cluster);
                }

                _hsms.RemoveAll(known => known.Record.Hsm == hsm);
                _clusters.RemoveAll(known => _hsms.All(other => other.Record.Cluster != known.Cluster));
            }
        });
        return Task.CompletedTask;
    }

    public Task DeleteAsync(ClusterEntry cluster, CancellationToken cancel)
    {
        Do("delete", () =>
        {
            if (_hsms.Any(hsm => hsm.Record.Cluster == cluster.Cluster))
            {
                throw new RefusalException("It has an HSM.", Problem.LastHsm, cluster.Cluster);
            }

            DeleteByCommand(cluster.Cluster);
        });
        return Task.CompletedTask;
    }

    public async Task<WrittenBackup> BackupAsync(ClusterEntry cluster, BackupEntry backup, CancellationToken cancel)
    {
        var hsm = (await DescribeAsync(cluster.Cluster, cancel)).Hsms.FirstOrDefault(hsm => hsm.IsServing) ?? throw new RefusalException("No HSM answers.");
        Do("backup", () => Files.Add(backup.Backup));
        return new WrittenBackup(hsm.Hsm, Bytes) { HasKms = IsKmsCreated && KmsFault is null, KmsFault = KmsFault };
    }

    public bool HasKms(string cluster) => IsKmsCreated;

    public bool HasRestored { get; set; }

    public bool IsRestored(string cluster) => HasRestored;

    public string[] Roots { get; set; } = [];

    public string[] ReadRootVersions(IEnumerable<string> hsms) => Roots;

    public string Target { get; set; } = "";

    public string TargetOf(string region) => Target;

    public string? KeyId { get; set; }

    public string? KeyIdOf(string region) => KeyId;

    public bool IsWaiting(BackupEntry backup) => false;

    public string ReadRepositoryVersion(string region) => "";

    public IReadOnlyList<FoundBackup> FindBackups(IReadOnlySet<string> known) => [];

    public Task<WrittenBackup> CopyBackupAsync(BackupEntry source, BackupEntry copy, CancellationToken cancel)
    {
        Do("copy", () =>
        {
            Assert.Contains(source.Backup, Files);
            Files.Add(copy.Backup);
        });
        return Task.FromResult(new WrittenBackup(source.Hsm!, Bytes));
    }

    public Task DeleteBackupAsync(BackupEntry backup, CancellationToken cancel)
    {
        Do("delete backup", () => Files.Remove(backup.Backup));
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<string>> DeleteLostAsync(string region, ApiRecord record, Strongroom.Files.PassedTime passed, CancellationToken cancel) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    public void DeleteUnusedKeys(IEnumerable<BackupEntry> kept) { }

    public IReadOnlyList<string> StoredRegions => Store is null ? [] : [Store];

    /// <summary>The store in which all backups count as read back; null if they stay in DIR.</summary>
    public string? Store { get; set; }

    public bool HasChanges { get; set; }

    public string? RepositoryOf(BackupEntry backup) => Store;

    public Task<bool> LacksChangesAsync(BackupEntry backup, CancellationToken cancel) => Task.FromResult(HasChanges);

    public Task UpdateNoticeAsync(string backup, ApiFile records, DateTimeOffset now, CancellationToken cancel) => Task.CompletedTask;

    public Task<RegionSnapshot> StoreAsync(string region, ApiFile records, DateTimeOffset now, CancellationToken cancel)
    {
        records.Change(record => record with { Backups = [.. record.Backups.Select(backup => backup with { Sha256 = "", Checked = now })] });
        return Task.FromResult(RegionSnapshot.Nothing);
    }

    private void Do(string step, Action action)
    {
        Interrupt(step);
        lock (_lock)
        {
            action();
        }

        Interrupt(step);
    }

    private void Add(DeployedCluster cluster, string hsm, string zone, HsmState state)
    {
        lock (_lock)
        {
            if (_clusters.All(known => known.Cluster != cluster.Cluster))
            {
                _clusters.Add(cluster);
            }

            if (_hsms.All(known => known.Record.Hsm != hsm))
            {
                _hsms.Add((new HsmRecord(hsm, cluster.Cluster, $"127.1.0.{_hsms.Count + 1}", "file", zone), state));
            }
        }
    }
}
