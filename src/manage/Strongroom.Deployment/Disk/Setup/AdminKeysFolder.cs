using Strongroom.Deployment.Clients.Bundles;

namespace Strongroom.Deployment.Disk.Setup;

/// <summary>The folder in which <c>init</c> finds or creates the admins' approval keys.</summary>
internal sealed class AdminKeysFolder(string folder)
{
    public string KeyFileOf(string admin) => Path.Combine(folder, $"{admin}.key");

    public bool HasKey(string admin) => File.Exists(KeyFileOf(admin));

    /// <summary>Writes the admins' bundle. Does nothing if it exists, or if the folder was moved away.</summary>
    public void WriteBundleIfMissing(Bundle bundle)
    {
        var file = Path.Combine(folder, Bundle.AdminsFileName);
        if (Directory.Exists(folder) && !File.Exists(file))
        {
            bundle.Write(file);
        }
    }
}
