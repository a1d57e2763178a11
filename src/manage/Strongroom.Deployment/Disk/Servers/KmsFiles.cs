using System.Security.Cryptography;
using Strongroom.Aws.Identities;
using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Deployment.Disk.Servers;

/// <summary>
/// DIR/kms: the KMS's own records, a link to the trail, and its identity. The identity is an instance key, encrypted under a root key of its own. The cluster's
/// admins have enrolled it. It lets this server use KMS keys, and nothing else.
/// </summary>
public sealed class KmsFiles(Layout layout) : IServerIdentity
{
    private const string Purpose = "kms instance key";
    private const int KeySize = 32;
    private const int MaxProxyTimeout = 60_000;

    private static readonly ParsedFile<KmsRecord> Parsed = new(KmsJson.Default.KmsRecord);

    public string Folder { get; } = Path.Combine(layout.Root, "kms");

    /// <summary>The KMS's own records. Not used if several servers share their records.</summary>
    internal string Store => Path.Combine(Folder, "records", "kms.db");

    internal string Anchor => Path.Combine(Folder, "records", "anchor");

    /// <inheritdoc cref="KmsSetup.AnchorCopy"/>
    public string AnchorCopy => Path.Combine(layout.ServerFilesFolder, "kms-anchor");

    /// <summary>The files that a new KMS lacks. Once they exist, the KMS needs them to open its records.</summary>
    internal string[] FilesCreatedLater => [Anchor, FirstIdentityFile];

    /// <summary>Names the lock of seeding.</summary>
    public string SeedFile => Path.Combine(Folder, "seed.json");

    internal string RecordFile => layout.KmsFile;

    internal Layout Layout => layout;

    internal bool HasFolder => Directory.Exists(Folder);

    internal bool HasRecord => File.Exists(RecordFile);

    internal bool HasStore => File.Exists(Store);

    /// <summary>Whether a KMS has opened its records here. No command removes kms.json after that.</summary>
    internal bool HasServed => File.Exists(Path.Combine(Folder, "had-records.json")) || File.Exists(Anchor) || File.Exists(AnchorCopy);

    internal string IdentityFile => Path.Combine(Folder, "identity.sealed");

    // The identity that will replace the present one, until the admins have enrolled it.
    private string NextIdentityFile => Path.Combine(Folder, "identity.next");

    // The first identity of a server that has another one now. It is kept, because the anchor of the records is encrypted with it.
    private string FirstIdentityFile => Path.Combine(Folder, "first-identity.sealed");

    internal string RootKeyFile => Path.Combine(Folder, "root.key");

    /// <summary>Returns the file in which releases before 0.8.0 kept the last seed in plaintext. Null if there is none.</summary>
    /// <remarks>No migration deletes it, because only this file says which keys are not secret.</remarks>
    internal string? FindSeedCopy() => File.Exists(SeedFile) ? SeedFile : null;

    public KmsRecord Require() => Read() ?? throw new RefusalException($"{layout.Root} has no KMS.", OwnCommand.In(layout, "kms enable"));

    /// <returns>Null if the deployment has no KMS.</returns>
    /// <exception cref="RefusalException">The KMS's record can't be read.</exception>
    public KmsRecord? Read()
    {
        if (!HasRecord)
        {
            return null;
        }

        var record = VersionedFile.Read(RecordFile, Parsed);
        if (record is not { Format: KmsRecord.CurrentFormat })
        {
            throw VersionedFile.Unusable(RecordFile, record?.Format, KmsRecord.CurrentFormat);
        }

        return record switch
        {
            { ProxyTimeoutMs: < 1 or > MaxProxyTimeout } => throw Invalid(
                $"proxy_timeout_ms must be between 1 and {MaxProxyTimeout}, not {record.ProxyTimeoutMs}."
            ),
            { TrailGigabytes: < 1 } => throw Invalid($"trail_gigabytes must be at least 1, not {record.TrailGigabytes}."),
            { TrailDays: < 1 or > 36500 } => throw Invalid($"trail_days must be between 1 and 36500, not {record.TrailDays}."),
            { Cluster: null } or { Server: null } => throw VersionedFile.Unusable(RecordFile, record.Format, KmsRecord.CurrentFormat),
            _ when IsPrintableAscii(record.Cluster + record.Server) => record,
            _ => throw Invalid("cluster and server must be names without spaces."),
        };

        static bool IsPrintableAscii(string text) => text.All(letter => letter is > ' ' and <= '~');
        RefusalException Invalid(string rule) => new($"{RecordFile}: {rule}");
    }

    /// <summary>Creates the identity of a server that will join others, unless it exists. Returns its name and its public key.</summary>
    internal (string Name, byte[] PublicKey) PrepareJoin(HsmRecord hsm)
    {
        var key = PrepareIdentity();
        return ($"{NameOf(key)}.{hsm.Hsm}", key);
    }

    /// <summary>Creates the server's identity, unless it exists. Returns its public key.</summary>
    internal byte[] PrepareIdentity() => EnsureIdentity(IdentityFile);

    /// <summary>Creates the identity that will replace the present one, unless it exists. Returns its public key.</summary>
    internal byte[] PrepareNextIdentity() => EnsureIdentity(NextIdentityFile);

    /// <summary>Puts the prepared server into use, after admins have enrolled it.</summary>
    internal void Join(HsmRecord hsm) => Write(new KmsRecord(KmsRecord.CurrentFormat, hsm.Cluster, PrepareJoin(hsm).Name) { IsShared = true });

    /// <summary>Creates a server identity for KMS records that were restored without one.</summary>
    /// <remarks>The server serves only after admins have enrolled it.</remarks>
    internal void CreateUnenrolled(string cluster)
    {
        var publicKey = EnsureIdentity(IdentityFile);
        if (File.Exists(Store))
        {
            var key = InstanceKey();
            ServerAnchor.Create(Anchor, key, cluster);
            CryptographicOperations.ZeroMemory(key);
        }

        Write(new KmsRecord(KmsRecord.CurrentFormat, cluster, NameOf(publicKey)));
    }

    /// <summary>Lets only one command at a time enrol this server. The caller must dispose the result.</summary>
    public IDisposable TakeLock()
    {
        Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);
        return FileLock.Take(Path.Combine(Folder, "identity.lock"));
    }

    public bool IsServerEnrolledIn(IEnumerable<WireKmsServer> enrolled)
    {
        var publicKey = ReadPublicKey(IdentityFile);
        return enrolled.Any(server => server.PublicKey.Span.SequenceEqual(publicKey));
    }

    public async Task RotateAsync(Func<byte[], Task> enrol, CancellationToken cancel)
    {
        using var heldLock = TakeLock();
        await enrol(RenewNextIdentity(isRequested: _ => false));
        await UseNextIdentityAsync(cancel);
    }

    /// <summary>Creates the next identity, and returns its public key. The caller must have the lock.</summary>
    /// <param name="isRequested">Whether an open approval request names a public key.</param>
    internal byte[] RenewNextIdentity(Predicate<byte[]> isRequested)
    {
        // An interrupted run may have left a next identity. Somebody could have copied it since, so it is reused only
        // if an open request still names it.
        if (!IsStillRequested())
        {
            File.Delete(NextIdentityFile);
        }

        return PrepareNextIdentity();

        bool IsStillRequested()
        {
            try
            {
                return File.Exists(NextIdentityFile) && isRequested(ReadPublicKey(NextIdentityFile));
            }
            catch (RefusalException)
            {
                return false; // a damaged file is replaced too
            }
        }
    }

    /// <summary>Switches to the next identity if it has this public key.</summary>
    /// <returns>The instance key if the current identity now has this public key. Otherwise null.</returns>
    public async Task<byte[]?> AdoptAsync(ReadOnlyMemory<byte> publicKey, CancellationToken cancel)
    {
        using var heldLock = TakeLock();
        if (File.Exists(NextIdentityFile) && publicKey.Span.SequenceEqual(ReadPublicKey(NextIdentityFile)))
        {
            await UseNextIdentityAsync(cancel);
        }

        // The switch renames a file. Always sync, because an earlier command may have stopped right after that rename.
        DiskSync.DirectoryOf(IdentityFile);
        return publicKey.Span.SequenceEqual(ReadPublicKey(IdentityFile)) ? InstanceKey() : null;
    }

    /// <summary>Records whether the KMS's records are in the cluster's etcd.</summary>
    internal void SetShared(bool isShared)
    {
        if (Read() is { } record && record.IsShared != isShared)
        {
            Write(record with { IsShared = isShared });
        }
    }

    /// <summary>The key by which the cluster recognizes this server. The caller keeps it in memory for as short a time as possible.</summary>
    /// <exception cref="RefusalException">The file with the key is damaged.</exception>
    public byte[] InstanceKey() => DecryptInstanceKey(IdentityFile);

    /// <summary>Returns the instance key of the server's first identity. Null if it was never replaced.</summary>
    /// <exception cref="RefusalException">The file with the key is damaged.</exception>
    public ReadOnlyMemory<byte>? FirstInstanceKey() => File.Exists(FirstIdentityFile) ? DecryptInstanceKey(FirstIdentityFile) : default(ReadOnlyMemory<byte>?);

    /// <summary>Opens the identity and the anchor as the server's start does, and throws the same errors.</summary>
    internal void CheckCanStart(string cluster)
    {
        ReadPublicKey(IdentityFile); // throws if the file is damaged
        var key = DecryptInstanceKey(File.Exists(FirstIdentityFile) ? FirstIdentityFile : IdentityFile);
        using var clearedKey = new ClearedBytes(key);
        try
        {
            ServerAnchor.Check(Anchor, key, cluster);
        }
        catch (StoreDamagedException unopened) when (File.Exists(Anchor) && !File.Exists(FirstIdentityFile))
        {
            throw new RefusalException(
                $"{unopened.Message.TrimEnd('.')}. If this server's identity was ever replaced, {FirstIdentityFile} is missing instead",
                inner: unopened
            );
        }
    }

    internal static string NameOf(byte[] publicKey) => $"kms-{Convert.ToHexStringLower(publicKey)[..8]}";

    /// <summary>Switches to the next identity.</summary>
    /// <remarks>The server's first identity is kept, because the anchor file stays encrypted under it.</remarks>
    internal async Task UseNextIdentityAsync(CancellationToken cancel)
    {
        if (!File.Exists(FirstIdentityFile))
        {
            DurableFile.Replace(FirstIdentityFile, await File.ReadAllBytesAsync(IdentityFile, cancel), PrivateFile.OwnerOnly);
        }

        DurableFile.Rename(NextIdentityFile, IdentityFile);
    }

    private byte[] ReadPublicKey(string file)
    {
        var key = DecryptInstanceKey(file);
        var publicKey = HsmClient.PublicKeyOf(key);
        CryptographicOperations.ZeroMemory(key);
        return publicKey;
    }

    private byte[] DecryptInstanceKey(string file)
    {
        using var root = ServerRoot.Open(RootKeyFile);
        if (root.Open(Purpose, File.ReadAllBytes(file)) is not { Length: KeySize } key)
        {
            throw new RefusalException($"{file} was changed, or was not encrypted with the root.key beside it.");
        }

        return key;
    }

    // Creates the identity if there is none, and returns its public key.
    private byte[] EnsureIdentity(string file)
    {
        Directory.CreateDirectory(Folder, PrivateFile.OwnerOnlyDirectory);
        if (!File.Exists(file))
        {
            using var root = ServerRoot.OpenOrCreate(RootKeyFile);
            var newKey = RandomNumberGenerator.GetBytes(KeySize);
            DurableFile.Replace(file, root.Seal(Purpose, newKey), PrivateFile.OwnerOnly);
            CryptographicOperations.ZeroMemory(newKey);
        }

        return ReadPublicKey(file);
    }

    internal void Write(KmsRecord record) => PrivateFile.WriteJson(RecordFile, record, KmsJson.Default.KmsRecord);
}
