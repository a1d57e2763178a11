using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Setup;
using Strongroom.Deployment.Setup.Ceremony;
using Strongroom.Files;

namespace Strongroom.Evidence.Output;

/// <summary>The folder that the command writes. It gets its final name only when it is complete and durable, and it replaces nothing.</summary>
internal sealed class EvidenceFolder : IDisposable
{
    /// <exception cref="RefusalException">The folder exists, or can't be created.</exception>
    public EvidenceFolder(string path)
    {
        if (path is "")
        {
            throw new RefusalException("--out is empty.");
        }

        Path = System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path));
        Draft = $"{Path}.unfinished-{Guid.NewGuid().ToString()[..8]}";
        if (System.IO.Path.Exists(Path))
        {
            throw new RefusalException($"{Path} exists already, and is not overwritten.", "Give --out a new folder.");
        }

        try
        {
            // The logs name users, addresses and keys, and only admins may read them.
            Directory.CreateDirectory(Draft, PrivateFile.OwnerOnlyDirectory);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException($"Cannot create {Path}: {error.Message}", $"Give --out a place where the user {Environment.UserName} can write.", error);
        }
    }

    public string Path { get; }

    /// <summary>The name of the folder until <see cref="Commit"/>.</summary>
    public string Draft { get; }

    public void Write(string name, Action<Stream> write)
    {
        using var file = File.Create(System.IO.Path.Combine(Draft, name));
        write(file);
    }

    /// <summary>Adds the scripts that verify the folder, and the ceremony's root certificate if this machine has it.</summary>
    public void AddVerifiers(Layout? layout, string cluster)
    {
        foreach (var name in new[] { "verify.sh", "verify-logs.py" })
        {
            using var script = typeof(EvidenceFolder).Assembly.GetManifestResourceStream(name)!;
            Write(name, script.CopyTo);
        }

        if (layout is null)
        {
            return;
        }

        var root = DeploymentFile
            .Read(layout)
            .Hsms.Where(hsm => hsm.Cluster == cluster)
            .Select(hsm => CeremonyRoots.RootCertificateFile(hsm.Ceremony ?? layout.Ceremony, RootKind.Owner))
            .FirstOrDefault(File.Exists);
        if (root is not null)
        {
            Write("owner-root.crt", to => to.Write(File.ReadAllBytes(root)));
        }
    }

    /// <summary>Adds SHA256SUMS for all files so far, in the format of <c>openssl dgst -sha256 -r</c>. Returns its content.</summary>
    public byte[] AddChecksums()
    {
        var lines = new StringBuilder();
        foreach (var path in Directory.GetFiles(Draft, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
        {
            using var file = File.OpenRead(path);
            lines.Append(Convert.ToHexStringLower(SHA256.HashData(file))).Append(" *").Append(System.IO.Path.GetRelativePath(Draft, path)).Append('\n');
        }

        var content = Encoding.UTF8.GetBytes(lines.ToString());
        Write("SHA256SUMS", to => to.Write(content));
        return content;
    }

    public void Commit()
    {
        foreach (var path in Directory.GetFiles(Draft, "*", SearchOption.AllDirectories))
        {
            using var file = File.OpenHandle(path);
            DiskSync.File(file, path);
        }

        foreach (var folder in Directory.GetDirectories(Draft, "*", SearchOption.AllDirectories).Append(Draft))
        {
            DiskSync.Directory(folder);
        }

        Directory.Move(Draft, Path);
        DiskSync.DirectoryOf(Path);
    }

    public void Dispose()
    {
        if (Directory.Exists(Draft))
        {
            Directory.Delete(Draft, recursive: true);
        }
    }
}
