using System.Net;

namespace Strongroom.Deployment.Disk.Machines;

/// <summary>The key and certificate with which this machine will serve at another address. Admins approve the certificate, so a repeated command keeps it.</summary>
internal sealed class NextIdentity(MemberFiles files)
{
    private const string KeyPemHeader = "-----BEGIN PRIVATE KEY";

    /// <summary>Whether the change has begun. The servers then don't repair the member of etcd.</summary>
    public bool IsInUse => File.Exists(MarkFile);

    /// <summary>The address that the machine had when the change began, and its next one. Null if there is no next identity.</summary>
    public (string From, string To)? Addresses => ReadText()?.Split('\n')[0].Split(' ') is [var from, var to] ? (from, to) : null;

    /// <summary>The next certificate in PEM: the text between the file's first line and the key.</summary>
    public string Certificate => ReadText()!.Split('\n', 2)[1].Split(KeyPemHeader)[0];

    private string IdentityFile => Path.Combine(files.Folder, "next-identity");

    private string MarkFile => Path.Combine(files.Folder, "next-identity.used");

    /// <summary>Writes a line with the old and the new address, then the new certificate, then its key.</summary>
    public void Create(ManagedMember member, IPAddress address)
    {
        var (key, certificate) = MemberFiles.GenerateIdentity(member.Name, address, IPAddress.Parse(member.Address));
        PrivateFile.Write(IdentityFile, $"{member.Address} {address}\n{certificate}{key}");
    }

    public void BeginUse() => PrivateFile.Write(MarkFile, "");

    /// <summary>Replaces the member's key and certificate by the next ones. The member must not run.</summary>
    public void Install()
    {
        PrivateFile.Write(files.Key, KeyPemHeader + ReadText()!.Split(KeyPemHeader)[1]);
        PrivateFile.Write(files.Certificate, Certificate);
    }

    public void Delete()
    {
        File.Delete(MarkFile);
        File.Delete(IdentityFile);
        DiskSync.Directory(files.Folder);
    }

    private string? ReadText() => IfPresent.ReadText(IdentityFile);
}
