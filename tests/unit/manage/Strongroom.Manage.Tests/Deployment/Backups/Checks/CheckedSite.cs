using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Checks;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Checks;

/// <summary>Tests that check the backups of a deployed <see cref="BackupSite"/>.</summary>
public abstract class CheckedSite : IDisposable
{
    protected CheckedSite() => Site.Deploy();

    private protected BackupSite Site { get; } = new();

    public void Dispose()
    {
        Site.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected void WriteKmsSettings()
    {
        Directory.CreateDirectory(Path.Combine(Site.Layout.Root, "kms"));
        File.WriteAllText(Site.Layout.KmsFile, $$"""{"format":1,"cluster":"{{Cluster}}","server":"kms-1"}""");
    }

    private protected string ProblemsOf(params BackupEntry[] backups)
    {
        Site.List(backups);
        return string.Join('\n', Check().Problems.Select(problem => problem.Text));
    }

    private protected BackupStatus Check() => Assert.Single(BackupCheck.Run(Site.Layout, Now));
}
