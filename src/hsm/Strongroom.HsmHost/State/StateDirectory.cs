using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Metrics;

namespace Strongroom.HsmHost.State;

/// <summary>
/// The directory of an HSM. It contains everything that the HSM stores outside the cluster's store. Secrets are encrypted under the root of
/// trust. Certificates and requests are public and stored as PEM.
/// </summary>
internal sealed partial class StateDirectory : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const int MaxItemLength = 1 << 20;
    private readonly FileStream _lock;

    private StateDirectory(string path, HsmFile hsm, FileStream lockFile)
    {
        Path = path;
        Hsm = hsm;
        _lock = lockFile;
        Used = new(path);
    }

    public UsedFiles Used { get; }

    public string Path { get; }

    public HsmFile Hsm { get; private set; }

    /// <summary>Held while an item is encrypted, decrypted or removed, and during a whole <see cref="RootKeyChange"/>.</summary>
    public Lock SealingLock { get; } = new();

    /// <summary>Whether the disk may have another root key than this process. Only steps change it, under <see cref="SealingLock"/>.</summary>
    public bool IsBetweenKeys { get; set; }

    public string ControlSocket => File(ControlSocketName);

    public const string ControlSocketName = "control.sock";

    /// <summary>The file with the HSM's settings. It is written when the HSM is created.</summary>
    public const string HsmFileName = "hsm.json";

    /// <exception cref="StateException">The directory already contains an HSM, or can't be written.</exception>
    public static StateDirectory Create(string path, HsmFile hsm)
    {
        if (hsm.FindProblem() is { } cause)
        {
            throw new StateException(cause);
        }

        try
        {
            Directory.CreateDirectory(path, OwnerOnly);
            System.IO.File.SetUnixFileMode(path, OwnerOnly);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path}: {e.Message}", e);
        }

        var file = System.IO.Path.Combine(path, HsmFileName);
        if (System.IO.File.Exists(file))
        {
            throw new StateException($"there is an HSM in {path} already");
        }

        var lockFile = Lock(path);
        hsm.Write(file);
        return new StateDirectory(path, hsm, lockFile);
    }

    /// <summary>Opens the directory of an HSM. Only this process can then use it.</summary>
    /// <exception cref="StateException">The directory does not contain an HSM, or another process is using it.</exception>
    public static StateDirectory Open(string path)
    {
        var hsm = HsmFile.ReadFrom(path);
        return new StateDirectory(path, hsm with { Store = FindStore(path, hsm.Store) }, Lock(path));
    }

    /// <summary>Reloads the settings that a new HSM inherits from a backup, or from its cluster before joining.</summary>
    /// <exception cref="IdentityException">They are not valid.</exception>
    public void ReadInheritedSettings()
    {
        var onDisk = ReadSettingsAgain();
        Hsm = Hsm with { Audit = onDisk.Audit, ZeroizeAfterFailedUnseals = onDisk.ZeroizeAfterFailedUnseals };
    }

    /// <summary>Returns hsm.json as the next start would read it.</summary>
    /// <exception cref="IdentityException">It is not valid.</exception>
    public HsmFile ReadSettingsAgain()
    {
        try
        {
            return HsmFile.Read(File(HsmFileName));
        }
        catch (StateException invalid)
        {
            throw new IdentityException(invalid.Message);
        }
    }

    /// <summary>Compares hsm.json with the settings in use. Returns null if the file is not valid.</summary>
    public SettingsReport? CompareSettings()
    {
        try
        {
            // Read the time first. If the file changes meanwhile, the report has the older time, and so looks outdated.
            var written = System.IO.File.GetLastWriteTimeUtc(File(HsmFileName));
            var onDisk = HsmFile.ReadFrom(Path);
            List<string> inEffect = [];
            if (onDisk.Audit.IsSameAs(Hsm.Audit))
            {
                inEffect.Add("audit");
            }

            if (onDisk.ZeroizeAfterFailedUnseals == Hsm.ZeroizeAfterFailedUnseals)
            {
                inEffect.Add("zeroizeAfterFailedUnseals");
            }

            return new SettingsReport(written, [.. inEffect]);
        }
        catch (Exception unread) when (unread is StateException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public string File(string item) => System.IO.Path.Combine(Path, item);

    public bool Has(string item) => System.IO.File.Exists(File(item));

    public void WriteSealed(RootKey root, string item, ReadOnlySpan<byte> plaintext)
    {
        lock (SealingLock)
        {
            if (IsBetweenKeys)
            {
                throw new StateException($"{File(item)} can't be written until a restart has completed the change of the root key");
            }

            Write(item, root.Seal(item, plaintext));
        }
    }

    /// <exception cref="StateException">The item is missing, was changed, or was encrypted by another HSM.</exception>
    public SecretBuffer ReadSealed(RootKey root, string item)
    {
        lock (SealingLock)
        {
            var content = root.Open(item, Read(item));
            Used.Add(item);
            return content;
        }
    }

    /// <summary>Reads an encrypted item in PKCS#8. The caller must dispose the key.</summary>
    public EvpKey ReadKeyPair(RootKey root, string item)
    {
        using var encoded = ReadSealed(root, item);
        return EvpKey.FromPkcs8(encoded.Span) ?? throw new StateException($"{File(item)} holds no key");
    }

    /// <summary>Like <see cref="ReadSealed"/>, but returns null if the key does not open the item.</summary>
    public SecretBuffer? TryReadSealed(RootKey root, string item)
    {
        lock (SealingLock)
        {
            return root.TryOpen(item, Read(item));
        }
    }

    public void WriteText(string item, string text) => Write(item, Encoding.UTF8.GetBytes(text));

    /// <summary>Reads a public item. Returns the empty string if it does not exist.</summary>
    public string ReadText(string item)
    {
        Used.Add(item);
        return Has(item) ? Encoding.UTF8.GetString(Read(item)) : "";
    }

    public void Remove(params ReadOnlySpan<string> items)
    {
        lock (SealingLock)
        {
            foreach (var item in items)
            {
                Used.Change([item], () => System.IO.File.Delete(File(item)));
            }
        }
    }

    public void Dispose() => _lock.Dispose();

    private void Write(string item, byte[] content) => Used.Change([item], () => StateFile.Write(File(item), content));

    private byte[] Read(string item)
    {
        try
        {
            if (new FileInfo(File(item)) is { Exists: true, Length: > MaxItemLength })
            {
                throw new StateException($"{File(item)} has more than {MaxItemLength} bytes");
            }

            return System.IO.File.ReadAllBytes(File(item));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{File(item)}: {e.Message}", e);
        }
    }

    // Returns the store's current location. The path in hsm.json is outdated if DIR was moved or copied.
    // So prefer the store of the same name in this DIR's clusters folder, even if the old path still exists.
    private static string FindStore(string stateDirectory, string store)
    {
        if (store.StartsWith("etcd://", StringComparison.Ordinal))
        {
            // The certificates for an etcd that belongs to the deployment are also in DIR/clusters.
            var deployment = System.IO.Path.GetFullPath(System.IO.Path.Combine(stateDirectory, "..", ".."));
            return CertificateOfCluster().Replace(store, file => RebaseOn(deployment, file));
        }

        var name = System.IO.Path.GetFileName(store);
        var oldFolder = System.IO.Path.GetDirectoryName(store);
        if (store.Contains("://", StringComparison.Ordinal) || System.IO.Path.GetFileName(System.IO.Path.GetDirectoryName(oldFolder)) != "clusters")
        {
            return store;
        }

        var currentFolder = System.IO.Path.GetFullPath(System.IO.Path.Combine(stateDirectory, "..", "..", "clusters", System.IO.Path.GetFileName(oldFolder)!));
        return Directory.Exists(currentFolder) ? System.IO.Path.Combine(currentFolder, name) : store;
    }

    // The match is a certificate's folder in an etcd URL. Returns the same folder in this deployment, if it exists.
    private static string RebaseOn(string deployment, Match match)
    {
        var folder = match.Groups["folder"].Value;
        var escapedDeployment = deployment.Replace("%", "%25", StringComparison.Ordinal).Replace("&", "%26", StringComparison.Ordinal);
        return Directory.Exists(deployment + Uri.UnescapeDataString(folder)) ? escapedDeployment + folder : match.Value;
    }

    [GeneratedRegex("(?<==)[^&]*(?<folder>/clusters/[^/&]+/etcd)(?=/[^/&]+(&|$))", RegexOptions.CultureInvariant)]
    private static partial Regex CertificateOfCluster();

    // With FileShare.None, .NET uses flock. The kernel releases this lock when the process ends for any reason.
    private static FileStream Lock(string path)
    {
        try
        {
            return new FileStream(System.IO.Path.Combine(path, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path} is in use by another strongroom-hsm, or can't be written: {e.Message}", e);
        }
    }
}
