using System.Security.Cryptography;
using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Setup;

/// <summary>A passphrase for the keys of CAs, which are then encrypted with few iterations.</summary>
internal static class QuickPassphrase
{
    public static byte[] Create()
    {
        AuthorityKeyFile.Protection = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        return "a passphrase"u8.ToArray();
    }
}
