using System.Net.Security;
using System.Security.Cryptography;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>The secrets for a backup test, except the one that opens the backup. The passwords are those of the backup's time.</summary>
public sealed class BackupTestSecrets : IDisposable
{
    /// <summary>Empty if the keys of the ceremony's roots are not encrypted.</summary>
    public byte[] RootsPassphrase { get; set; } = [];

    public List<WireAdminWord> Admins { get; } = [];

    public byte[] UserPassword { get; set; } = [];

    /// <summary>For a cluster that enforces mTLS. The certificate of DIR is not used, because it would be lost with the site.</summary>
    public SslStreamCertificateContext? ClientCertificate { get; set; }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(RootsPassphrase);
        CryptographicOperations.ZeroMemory(UserPassword);
        Admins.ForEach(admin => CryptographicOperations.ZeroMemory(System.Runtime.InteropServices.MemoryMarshal.AsMemory(admin.Password).Span));
    }
}
