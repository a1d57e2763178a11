using Strongroom.Faults;

namespace Strongroom.EndToEnd.Tests.Durability;

/// <summary>
/// A disk under a deployment's store and state directories that keeps only what was fsynced (tests/support/faults/unsynced.c). The kept data is stored in a second
/// tree, which replaces the first when power is lost.
/// </summary>
internal sealed class ForgetfulDisk : IDisposable
{
    private readonly SavedDeployment _deployment;
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-e2e-disk-").FullName;

    /// <param name="deployment">stopped</param>
    /// <param name="forgottenSyncs">files whose fsync does nothing, by the ends of their paths, as if the HSM had left it out</param>
    public ForgetfulDisk(SavedDeployment deployment, params string[] forgottenSyncs)
    {
        _deployment = deployment;
        Program = HostProgram.Build(
            Path.Combine(_folder, "host"),
            "unsynced.c",
            ("UNSYNCED_ROOT", deployment.Dir),
            ("UNSYNCED_SHADOW", Shadow),
            ("UNSYNCED_IGNORE", string.Join(':', forgottenSyncs))
        );
        SavedDeployment.Copy(deployment.Dir, Shadow);
    }

    /// <summary>The command that runs an HSM on this disk; the HSM's own arguments follow it.</summary>
    public string[] Program { get; }

    private string Shadow => Path.Combine(_folder, "shadow");

    /// <summary>Replaces the written files with the data that the disk has kept. Kill the HSM first.</summary>
    public void LosePower() => SavedDeployment.Copy(Shadow, _deployment.Dir);

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
