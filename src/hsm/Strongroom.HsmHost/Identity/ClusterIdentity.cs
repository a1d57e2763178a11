using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Strongroom.HsmHost.Backups;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Identity;

/// <summary>A cluster's id, TLS key pair and certificate, and the cluster keys, which encrypt all its data.</summary>
internal sealed partial class ClusterIdentity : IDisposable
{
    /// <summary>The file with the cluster's certificate from the customer's CA. Public.</summary>
    public const string CertificateItem = "cluster.crt";

    /// <summary>The file with the request for this certificate. Public.</summary>
    public const string CsrItem = "cluster.csr";

    /// <summary>The file with this HSM's certificate for the cluster's key pair. Public.</summary>
    public const string HsmCertificateItem = "hsm.crt";

    /// <summary>The file with the customer's CA. Public.</summary>
    public const string AnchorItem = "customerCA.crt";

    /// <summary>This file names the backup from which the cluster was restored. It is removed when an admin has accepted the store.</summary>
    public const string RestoredItem = "restored-from";

    /// <summary>This file exists while the HSM is joining a cluster.</summary>
    public const string JoiningItem = "joining";

    private readonly StateDirectory _state;
    private readonly RootKey _root;

    // Guards changes of the TLS key and of the files with certificate, customer's CA and keys.
    private readonly Lock _changing = new();

    // Replaced only under the lock. Any thread can read it.
    private volatile ClusterTlsKey _tlsKey;

    private ClusterIdentity(StateDirectory state, RootKey root, StoreClusterId cluster, ClusterTlsKey tlsKey, ClusterKeys keys)
    {
        _state = state;
        _root = root;
        Cluster = cluster;
        _tlsKey = tlsKey;
        Keys = keys;
    }

    public StoreClusterId Cluster { get; }

    /// <summary>The cluster keys, one for each epoch.</summary>
    public ClusterKeys Keys { get; }

    /// <summary>The certificate request in PEM. Empty after the cluster is initialised.</summary>
    public string Csr => IsInitialized ? "" : _state.ReadText(CsrItem);

    /// <summary>This HSM's statement that it made or holds the cluster's key pair, in PEM.</summary>
    public string HsmCertificate => _state.ReadText(HsmCertificateItem);

    /// <summary>The certificate request for the cluster's key in PEM. Also available after the cluster is initialised.</summary>
    public string Request => _state.ReadText(CsrItem);

    /// <summary>The customer's CA in PEM, issuing CA first. Empty before the cluster is initialised.</summary>
    public string Anchor => _state.ReadText(AnchorItem);

    /// <summary>The cluster's certificate from the customer's CA, in PEM. Empty before the cluster is initialised.</summary>
    public string Certificate => _state.ReadText(CertificateItem);

    /// <summary>Whether the cluster has its certificate from the customer's CA.</summary>
    public bool IsInitialized => _state.Has(CertificateItem) && _state.Has(AnchorItem);

    /// <summary>Whether this state directory belongs to a cluster that was completely created.</summary>
    /// <exception cref="StateException">The cluster was created, but its encrypted item is missing.</exception>
    public static bool Exists(StateDirectory state)
    {
        var isComplete = state.Has(CreationItem.Name);

        // During a restore or a join, it is normal that the certificate exists before the creation item.
        if (!isComplete && state.Has(CertificateItem) && !state.Has(RestoredItem) && !state.Has(JoiningItem))
        {
            throw new StateException(
                $"{state.File(CreationItem.Name)} is missing, although there is a cluster's certificate beside it; put it back from a copy of the directory"
            );
        }

        return isComplete;
    }

    /// <summary>Creates a new cluster's keys and requests. Then call <see cref="WriteCreationItem"/> or Discard.</summary>
    /// <exception cref="IdentityException">The cluster's id is not valid, or the HSM has no hardware certificates yet.</exception>
    public static ClusterIdentity Generate(StateDirectory state, RootKey root, HardwareIdentity identity, string cluster, string mode, DateTimeOffset now)
    {
        if (!ClusterName().IsMatch(cluster))
        {
            throw new IdentityException($"{cluster} is not a cluster id (cluster- and 11 to 16 of 2-7 and a-z)");
        }

        identity.RequireCertified();
        var tlsKey = ClusterTlsKey.GenerateAndStore(state, root);
        EpochKeyItem.GenerateAndStore(state, root);

        // The format of the subject is the same as in CloudHSM, but the organisation is our own.
        var name = new X500DistinguishedNameBuilder();
        name.AddCommonName($"HSM:{state.Hsm.Hsm}:PARTN:1, for {mode} mode");
        name.AddOrganizationalUnitName(cluster);
        name.AddOrganizationName("Strongroom");
        CertifyAsHsm(state, identity, name.Build(), tlsKey, now);
        return new ClusterIdentity(state, root, new StoreClusterId(cluster), tlsKey, EpochKeyItem.Read(state, root, new StoreClusterId(cluster)));
    }

    /// <summary>Completes the creation. From now on, the HSM opens the cluster when it starts.</summary>
    public void WriteCreationItem() => CreationItem.Write(_state, _root, Cluster);

    /// <summary>Removes the files of an interrupted creation.</summary>
    public static void Discard(StateDirectory state) =>
        state.Remove(ClusterTlsKey.Item, EpochKeyItem.Name, TokenKeyItem.Name, CsrItem, HsmCertificateItem, CertificateItem, AnchorItem);

    /// <summary>Loads the identity from the state directory, and finishes any interrupted renewal.</summary>
    /// <exception cref="StateException">An item is missing or was changed.</exception>
    public static ClusterIdentity Open(StateDirectory state, RootKey root)
    {
        var creation = CreationItem.Read(state, root);
        string[] renewedFiles = [.. ApplyPendingRenewal(state, root), .. IdentityRenewal.Finish(state, root)];
        creation.RequireSameFiles(state, renewedFiles);
        var opened = new ClusterIdentity(state, root, creation.Cluster, ClusterTlsKey.Read(state, root), EpochKeyItem.Read(state, root, creation.Cluster));
        var needsNewDigests = renewedFiles.Length > 0 || !creation.HasAllDigests;
        if (needsNewDigests || (!creation.HasClusterCertificate && opened.IsInitialized))
        {
            opened.WriteCreationItem(); // Updates the item's format, or finishes a change that was interrupted.
            state.Remove(RenewalItem, IdentityRenewal.Item);
        }

        return opened;
    }

    /// <summary>Writes the items that a backup needs, in the order of <see cref="BackupReader.Items"/>.</summary>
    public void Export(Action<string, ReadOnlySpan<byte>> write)
    {
        using var tlsKey = _state.ReadSealed(_root, ClusterTlsKey.Item);
        using var keys = CopyKeys(); // On a full disk, the file may lack the newest key.
        write(BackupReader.TlsKey, tlsKey.Span);
        write(BackupReader.ClusterKey, keys.Span);
        write(BackupReader.Certificate, System.Text.Encoding.UTF8.GetBytes(Certificate));
        write(BackupReader.TrustAnchor, System.Text.Encoding.UTF8.GetBytes(Anchor));
    }

    /// <summary>Imports the items of <see cref="Export"/>. They take effect with <see cref="WriteCreationItem"/>.</summary>
    /// <param name="now">The current time, at which the validity of the new certificate begins.</param>
    public static ClusterIdentity Import(
        StateDirectory state,
        RootKey root,
        HardwareIdentity identity,
        StoreClusterId cluster,
        Func<string, SecretBuffer> readItem,
        DateTimeOffset now
    )
    {
        if (!ClusterName().IsMatch(cluster.Value))
        {
            throw new StateException($"{cluster} is not a cluster id");
        }

        using var tlsKey = readItem(BackupReader.TlsKey);
        using var keys = readItem(BackupReader.ClusterKey);
        using var certificate = readItem(BackupReader.Certificate);
        using var anchor = readItem(BackupReader.TrustAnchor);
        var key = ClusterTlsKey.Import(state, root, tlsKey.Span);
        state.WriteSealed(root, EpochKeyItem.Name, keys.Span);
        state.WriteText(AnchorItem, System.Text.Encoding.UTF8.GetString(anchor.Span));
        state.WriteText(CertificateItem, System.Text.Encoding.UTF8.GetString(certificate.Span));
        using var clusterCertificate = Pem.OneCertificate(state.ReadText(CertificateItem), CertificateItem);
        CertifyAsHsm(state, identity, clusterCertificate.SubjectName, key, now);
        return new ClusterIdentity(state, root, cluster, key, EpochKeyItem.Read(state, root, cluster));
    }

    /// <summary>Returns the cluster keys of all epochs, as in <see cref="EpochKeyItem"/>. Dispose the result.</summary>
    public SecretBuffer CopyKeys() => Keys.Export(from: 0);

    /// <summary>Adds the key of a new epoch, which another HSM has begun.</summary>
    public void AddEpoch(ulong epoch, ReadOnlySpan<byte> key)
    {
        lock (_changing)
        {
            if (Keys.Has(epoch))
            {
                return;
            }

            Keys.Add(epoch, SecretBuffer.CopyOf(key));

            // Ignore a full disk. The store keeps this HSM's copy of the key until the HSM confirms that it is on disk.
            TryStoreKeysFrom(oldest: 0);
        }
    }

    /// <summary>Stores the keys from an epoch on, so that they are available after a restart. Destroys all earlier keys.</summary>
    /// <returns>False if the disk is full. Nothing is changed then.</returns>
    public bool TryStoreKeysFrom(ulong oldest)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(oldest, Keys.CurrentEpoch);
        lock (_changing)
        {
            try
            {
                using var remainingKeys = Keys.Export(oldest);
                EpochKeyItem.Replace(_state, _root, remainingKeys.Span);
            }
            catch (StateException failed) when (failed.IsFullDisk)
            {
                return false;
            }

            Keys.DropBefore(oldest);
            return true;
        }
    }

    /// <summary>Installs renewed hardware certificates, and a new statement of the HSM that it holds the cluster's key.</summary>
    public void RenewHardware(HardwareIdentity identity, string owner, string manufacturer, DateTimeOffset now)
    {
        lock (_changing)
        {
            using var present = Pem.OneCertificate(HsmCertificate, HsmCertificateItem);
            using var statement = identity.Certify(present.SubjectName, _tlsKey.PublicKey, owner, manufacturer, now);
            IdentityRenewal.Begin(_state, _root, owner, manufacturer, Pem.Certificate(statement));
            IdentityRenewal.Finish(_state, _root);
            WriteCreationItem();
            _state.Remove(IdentityRenewal.Item);
        }
    }

    /// <summary>Signs with the cluster's key: ECDSA with SHA-256, in DER.</summary>
    public byte[] Sign(ReadOnlySpan<byte> data) => _tlsKey.Sign(data);

    // Writes the request for the cluster's certificate, and this HSM's statement that it made or holds the key.
    private static void CertifyAsHsm(StateDirectory state, HardwareIdentity identity, X500DistinguishedName subject, ClusterTlsKey key, DateTimeOffset now)
    {
        state.WriteText(CsrItem, key.CreateRequest(subject));
        using var certificate = identity.Certify(subject, key.PublicKey, now);
        state.WriteText(HsmCertificateItem, Pem.Certificate(certificate));
    }

    /// <summary>Returns the CAs between the certificate and the root, for clients that have only the root.</summary>
    public X509Certificate2Collection ReadIntermediates()
    {
        var anchors = CustomerCa.Read(_state.ReadText(AnchorItem));
        return [.. anchors.Take(anchors.Count - 1)];
    }

    public void Dispose()
    {
        _tlsKey.Dispose();
        _replacedKeys.ForEach(key => key.Dispose());
        Keys.Dispose();
    }

    [GeneratedRegex("^cluster-[2-7a-zA-Z]{11,16}$", RegexOptions.CultureInvariant)]
    private static partial Regex ClusterName();
}
