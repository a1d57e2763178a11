using System.Security.Cryptography.X509Certificates;
using Strongroom.Files;

namespace Strongroom.KeyFiles;

/// <summary>Collects the private keys and certificates of several files.</summary>
/// <param name="askPassphrase">Gets a path, and returns the forms of the passphrase in UTF-8. It is called at most once for each file, and its result is cleared.</param>
/// <param name="skip">Gets each file or entry that can't be read.</param>
public sealed class KeyFileReader(Func<string, byte[][]> askPassphrase, Action<SkippedEntry> skip) : IDisposable
{
    public const int MaxFileSize = 16 << 20;

    public List<FileKey> Keys { get; } = [];

    public List<X509Certificate2> Certificates { get; } = [];

    /// <summary>Each is a SubjectPublicKeyInfo.</summary>
    internal List<byte[]> PublicKeys { get; } = [];

    /// <param name="bytes">The content of the file. It is cleared.</param>
    public void Read(string path, byte[] bytes)
    {
        using var passphrase = new FilePassphrase(() => askPassphrase(path));
        using var clearedOnExit = new ClearedBytes(bytes);
        new KeyFile(path, passphrase, this, skip).Read(bytes);
    }

    public void Dispose()
    {
        Keys.ForEach(key => key.Dispose());
        Certificates.ForEach(certificate => certificate.Dispose());
    }

    /// <summary>Whether one of the libraries reports a damaged input with this exception.</summary>
    internal static bool IsDamage(Exception failed) =>
        failed
            is CryptographicException
                or System.Formats.Asn1.AsnContentException
                or FormatException
                or ArgumentException
                or ArithmeticException
                or InvalidOperationException
                or NotSupportedException;
}
