using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Kms;

namespace Strongroom.Deployment.Separation;

/// <summary>
/// DIR/lent: copies of the owner's certificates and keys that the servers need, and that their user can only read. The control plane keeps the copies up to
/// date. The servers can change their own settings, so a path from these must never be lent: it could name an HSM's file.
/// </summary>
public sealed class LentFiles(Layout layout)
{
    private const string OfSource = ".source";
    private const int MaxLength = 1 << 20;

    internal string Folder { get; } = Path.Combine(layout.Root, "lent");

    /// <summary>Returns the path that the servers must use for a file of their settings.</summary>
    public string Find(string file) => CopyOf(file) is var copy && File.Exists(copy) ? copy : file;

    /// <summary>Returns the KMS's settings with such paths.</summary>
    public KmsRecord Find(KmsRecord kms)
    {
        return kms with
        {
            ProxyAuthorities = Of(kms.ProxyAuthorities),
            ProxyClientCertificate = Of(kms.ProxyClientCertificate),
            ProxyClientKey = Of(kms.ProxyClientKey),
            ClusterClientCertificate = Of(kms.ClusterClientCertificate),
            ClusterClientKey = Of(kms.ClusterClientKey),
            AttestationAuthorities = Of(kms.AttestationAuthorities),
        };

        string? Of(string? file) => file is null ? null : Find(file);
    }

    /// <summary>Returns the path of the copy. If the servers have no user of their own, it does nothing and returns the file's path.</summary>
    public string Lend(string file)
    {
        if (!Directory.Exists(Folder))
        {
            return file;
        }

        using var turn = TakeTurn();
        var copy = CopyOf(file);
        if (!File.Exists(copy + OfSource))
        {
            PrivateFile.Write(copy + OfSource, file);
        }

        Update(file, copy);
        return copy;
    }

    /// <summary>Updates the copies, for example after a certificate was renewed.</summary>
    public void Refresh()
    {
        if (!Directory.Exists(Folder))
        {
            return;
        }

        using var turn = TakeTurn();
        foreach (var source in Directory.GetFiles(Folder, "*" + OfSource))
        {
            Update(File.ReadAllText(source), source[..^OfSource.Length]);
        }
    }

    private static void Update(string file, string copy)
    {
        var content = Read(file);
        if (content is null)
        {
            File.Delete(copy);
        }
        else if (Read(copy)?.AsSpan().SequenceEqual(content) != true)
        {
            DurableFile.Replace(copy, content, PrivateFile.OwnerOnly);
        }
    }

    // Without a copy, the servers try the file itself, and report why they can't read it.
    private static byte[]? Read(string file)
    {
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var content = new byte[stream.CanSeek ? Math.Min(stream.Length, MaxLength) : 0];
            stream.ReadExactly(content);
            return content;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private IDisposable TakeTurn() => FileLock.Take(Folder + ".lock");

    private string CopyOf(string file) => Path.Combine(Folder, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(file)))[..32]);
}
