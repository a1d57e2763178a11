using System.Collections.Concurrent;

namespace Strongroom.Hsm.KmsState;

/// <summary>The cluster's records for its KMS, in memory. Changed only by the thread that applies commits, read by every thread.</summary>
internal sealed class KmsView
{
    private ulong _sealing;
    private ulong _newestInStore;

    private volatile Dictionary<InstanceKey, EnrolledKmsServer> _serversByKey = []; // replaced as a whole
    private volatile MetadataRotation _rotation = MetadataRotation.None;

    /// <summary>Servers that may use key tokens, by name.</summary>
    public ConcurrentDictionary<string, EnrolledKmsServer> Servers { get; } = new(StringComparer.Ordinal);

    public MetadataRotation Rotation => _rotation;

    /// <summary>The epoch whose metadata key must encrypt the KMS's records; 1 before the first rotation.</summary>
    public ulong MetadataEpoch => Rotation is { Wanted: 0, Reached: 0 } ? 1 : SealingEpoch;

    /// <summary>Secrets that are in the store, by epoch; see <see cref="KmsSecret.Epoch"/>.</summary>
    public ConcurrentDictionary<ulong, KmsSecret> Secrets { get; } = new();

    /// <summary>Epochs of key tokens whose keys are not in the store.</summary>
    public ConcurrentDictionary<ulong, TokenEpoch> Epochs { get; } = new();

    /// <summary>The domain keys that each HSM has.</summary>
    public ConcurrentDictionary<string, KeyHolder> Holders { get; } = new(StringComparer.Ordinal);

    /// <summary>The oldest epoch of which a server has tokens, by name of the server.</summary>
    public ConcurrentDictionary<string, ulong> Renewals { get; } = new(StringComparer.Ordinal);

    /// <summary>The deletion times of keys that are scheduled for deletion, by key id.</summary>
    public ConcurrentDictionary<string, DateTimeOffset> DeletionTimes { get; } = new(StringComparer.Ordinal);

    /// <summary>The newest message about the deletion of each key, even if it was cancelled, by key id.</summary>
    public ConcurrentDictionary<string, ScheduledDeletion> Deletions { get; } = new(StringComparer.Ordinal);

    /// <summary>Clusters with which multi-Region keys can be exchanged, by name.</summary>
    public ConcurrentDictionary<string, KeyPartner> Partners { get; } = new(StringComparer.Ordinal);

    /// <summary>The epoch whose key encrypts tokens. It is the newest whose key every HSM has; 0 if there is none yet.</summary>
    public ulong SealingEpoch => Volatile.Read(ref _sealing);

    /// <summary>The newest epoch whose key is in the store; 0 if there is none.</summary>
    public ulong NewestInStore => Volatile.Read(ref _newestInStore);

    /// <summary>The newest epoch; 0 if there is none.</summary>
    public ulong NewestEpoch => Math.Max(NewestInStore, Epochs.Keys.DefaultIfEmpty().Max());

    /// <summary>Called when an HSM may have to do something for the epochs, on the thread that applies commits.</summary>
    public Action Changed { get; set; } = () => { };

    /// <summary>Whether an HSM has reported that it has the key of an epoch.</summary>
    public bool HasKey(string hsm, ulong epoch) => Holders.GetValueOrDefault(hsm)?.Newest >= epoch;

    /// <summary>Returns the server that has this instance key, or has it as its next one.</summary>
    public EnrolledKmsServer? FindServerByKey(InstanceKey key) => _serversByKey.GetValueOrDefault(key);

    /// <summary>Adds a record from <see cref="KmsRecords.Read"/>. Returns false if it is not a KMS record.</summary>
    public bool TryPut(object? record)
    {
        switch (record)
        {
            case EnrolledKmsServer server:
                Servers[server.Name] = server;
                IndexServers();
                break;
            case MetadataRotation rotation:
                _rotation = rotation;
                break;
            case KmsSecret secret:
                Secrets[secret.Epoch] = secret;
                break;
            case TokenEpoch epoch:
                Epochs[epoch.Number] = epoch;
                Secrets.TryRemove(epoch.Number, out _); // this record has overwritten the stored key, if any
                break;
            case KeyHolder holder:
                Holders[holder.Hsm] = holder;
                break;
            case Renewal renewal:
                Renewals[renewal.Server] = renewal.Oldest;
                return true;
            case KeyPartner partner:
                Partners[partner.Name] = partner;
                return true;
            case ScheduledDeletion end:
                Deletions[end.Key] = end;
                if (end.IsCancelled)
                {
                    DeletionTimes.TryRemove(end.Key, out _);
                }
                else
                {
                    DeletionTimes[end.Key] = end.At;
                }

                return true;
            default:
                return false;
        }

        UpdateEpochs(); // Renewals, partners and deletions return early, and don't trigger work on epochs.
        return true;
    }

    public void Remove(string path)
    {
        string name = KmsRecords.NameIn(path);
        if (KmsRecords.IsServer(path))
        {
            Servers.TryRemove(name, out _);
            IndexServers();
        }
        else if (KmsRecords.IsDeletion(path))
        {
            DeletionTimes.TryRemove(name, out _);
            Deletions.TryRemove(name, out _);
        }
        else if (KmsRecords.IsPartner(path))
        {
            Partners.TryRemove(name, out _);
        }
        else if (KmsRecords.IsHolder(path))
        {
            Holders.TryRemove(name, out _);
        }
        else if (KmsRecords.IsRenewal(path))
        {
            Renewals.TryRemove(name, out _);
        }
        else if (ulong.TryParse(name, out ulong epoch))
        {
            Secrets.TryRemove(epoch, out _);
            Epochs.TryRemove(epoch, out _);
            UpdateEpochs();
        }
    }

    private void IndexServers()
    {
        var byKey = new Dictionary<InstanceKey, EnrolledKmsServer>();
        foreach (EnrolledKmsServer server in Servers.Values)
        {
            byKey[server.Key] = server;
            byKey[server.NextKey ?? server.Key] = server; // during a rotation, both keys are valid
        }

        _serversByKey = byKey;
    }

    private void UpdateEpochs()
    {
        Volatile.Write(ref _newestInStore, Secrets.Keys.DefaultIfEmpty().Max());
        var begunEpochs = Epochs.Values.Where(epoch => epoch.Begun is not null).Select(epoch => epoch.Number);
        Volatile.Write(ref _sealing, begunEpochs.Concat(Secrets.Keys).DefaultIfEmpty().Max());
        Changed();
    }
}
