namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// A root of trust for development: 32 random bytes in root.key (mode 0600), in the same directory as the data that they encrypt. The
/// formats are the same as with other roots of trust, but the data is not protected.
/// </summary>
internal sealed class FileRootOfTrust(string directory, string hsm) : RootOfTrust
{
    public const string Item = "root.key";
    private const UnixFileMode Others = ~(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    private readonly string _path = Path.Combine(directory, Item);

    public override RootOfTrustKind Kind => RootOfTrustKind.File;

    public override string? Banner =>
        "DEVELOPMENT: the root of trust is a file beside the data; anyone who can read the HSM's directory has its keys. Create HSMs with --root-of-trust passphrase for production.";

    public void Store(RootKey root) => StateFile.Write(_path, root.Bytes);

    public override RootKey? OpenUnattended() => Open(_path, hsm);

    // The backup does not contain the key. Otherwise, anybody who stole a backup could open it.
    public override (string Name, byte[] Data) ExportOpener() => (Name, []);

    /// <summary>Reads root.key or a copy of it.</summary>
    public static RootKey Open(string path, string hsm)
    {
        try
        {
            using var file = File.OpenHandle(path);
            if ((File.GetUnixFileMode(file) & Others) != 0)
            {
                throw new StateException($"{path} can be read by others than its owner. Run chmod 600 on it, and treat its keys as compromised");
            }

            var size = RandomAccess.GetLength(file);
            if (size != Aead.KeySize)
            {
                throw new StateException($"{path} has {size} bytes, not {Aead.KeySize}");
            }

            using var key = SecretBuffer.Allocate(Aead.KeySize);
            _ = RandomAccess.Read(file, key.Span, 0);
            return new RootKey(key.Move(), hsm);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path}: {e.Message}", e);
        }
    }

    public override Task<RootKey?> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel) => Task.FromResult(OpenUnattended());
}
