using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Strongroom.Files;

/// <summary>
/// The CAs that this machine trusts. On Linux, .NET parses all of them before it checks its first certificate, even under a private CA. That takes
/// longer than most commands. So our programs hide them from .NET, and read them only for a connection that needs them.
/// </summary>
public static class MachineCas
{
    private const string FileVariable = "SSL_CERT_FILE";
    private const string FolderVariable = "SSL_CERT_DIR";

    private static bool _isDeferred;

    // Any thread may replace this. Two threads that read the same files get equal results.
    private static volatile ParsedFiles? _lastParsed;

    private static string Bundle => Environment.GetEnvironmentVariable(FileVariable) ?? ReadDefaultPath("X509_get_default_cert_file");

    private static string Folders => Environment.GetEnvironmentVariable(FolderVariable) ?? ReadDefaultPath("X509_get_default_cert_dir");

    /// <summary>
    /// Hides the machine's CAs from .NET, so that connections trust them only through <see cref="Policy"/>.
    /// Call this before the program starts a thread.
    /// </summary>
    public static void Defer()
    {
        if (OperatingSystem.IsLinux())
        {
            NativeEnvironment.Set(FileVariable, "/dev/null");
            NativeEnvironment.Set(FolderVariable, "/dev/null");
            _isDeferred = true;
            CertificateContext.FindHiddenCas = issuer => ReadIfIssuerListed(issuer, Bundle, Folders);
        }
    }

    /// <summary>Returns the policy for a server with a public certificate. Null stands for .NET's default.</summary>
    public static X509ChainPolicy? Policy() => _isDeferred ? Read(Bundle, Folders) : null;

    /// <summary>Like <see cref="Read"/>, but first searches the raw bytes for the issuer. Null if it is absent.</summary>
    internal static X509ChainPolicy? ReadIfIssuerListed(X500DistinguishedName issuer, string bundle, string folders)
    {
        var encoded = ReadCertificateBlocks(ListCaFiles(bundle, folders)).Select(Convert.FromBase64String);
        return encoded.Any(ca => ca.AsSpan().IndexOf(issuer.RawData) >= 0) ? Read(bundle, folders) : null;
    }

    /// <summary>Returns a policy that trusts the CAs in these files. Parses them only after a change.</summary>
    /// <param name="folders">Separated by colons.</param>
    internal static X509ChainPolicy Read(string bundle, string folders)
    {
        var files = ListCaFiles(bundle, folders);
        var writeTimes = files.SelectMany(file => ReadOrEmpty(() => new[] { ReadWriteTime(file) }));
        (string Path, DateTime WrittenAt)[] versions = [.. writeTimes.Distinct()];
        var parsed = _lastParsed;
        if (parsed is null || !parsed.Versions.SequenceEqual(versions))
        {
            var blocks = ReadCertificateBlocks(versions.Select(file => file.Path));
            parsed = new(versions, [.. blocks.SelectMany(ParseOrEmpty)]);
            _lastParsed = parsed;
        }

        var policy = PrivateCa.Policy(pem: "");
        policy.CustomTrustStore.AddRange(parsed.Certificates);
        return policy;
    }

    private static X509Certificate2[] ParseOrEmpty(string block) =>
        ReadOrEmpty(() => new[] { X509CertificateLoader.LoadCertificate(Convert.FromBase64String(block)) });

    private static IEnumerable<string> ListCaFiles(string bundle, string folders) =>
        folders.Split(':').SelectMany(folder => ReadOrEmpty(() => Directory.GetFiles(folder))).Append(bundle).Where(File.Exists);

    // Returns each certificate once, in Base64.
    private static IEnumerable<string> ReadCertificateBlocks(IEnumerable<string> files) =>
        files.SelectMany(file => ReadOrEmpty(() => FindCertificateBlocks(File.ReadAllText(file)))).Distinct();

    private static (string, DateTime) ReadWriteTime(string path)
    {
        // Most of these files are links. An open file has the time of the link's target.
        using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
        return (path, File.GetLastWriteTimeUtc(file));
    }

    private static string[] FindCertificateBlocks(ReadOnlySpan<char> text)
    {
        List<string> blocks = [];
        while (PemEncoding.TryFind(text, out var fields))
        {
            if (text[fields.Label] is "CERTIFICATE")
            {
                blocks.Add(text[fields.Base64Data].ToString());
            }

            text = text[fields.Location.End..];
        }

        return [.. blocks];
    }

    // One unreadable file must not hide the other CAs.
    private static T[] ReadOrEmpty<T>(Func<T[]> read)
    {
        try
        {
            return read();
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            return [];
        }
    }

    // Chooses OpenSSL's version as .NET does.
    private static unsafe string ReadDefaultPath(string function)
    {
        var library = NativeLibrary.TryLoad("libcrypto.so.3", out var version3) ? version3 : NativeLibrary.Load("libcrypto.so.4");
        var read = (delegate* unmanaged<nint>)NativeLibrary.GetExport(library, function);
        return Marshal.PtrToStringUTF8(read())!;
    }

    private sealed record ParsedFiles((string Path, DateTime)[] Versions, X509Certificate2[] Certificates);
}
