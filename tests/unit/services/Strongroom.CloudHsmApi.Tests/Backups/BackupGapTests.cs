using Strongroom.Deployment.Backups.Checks;

namespace Strongroom.CloudHsmApi.Tests.Backups;

public sealed class BackupGapTests
{
    // The backup began an hour ago, and the KMS does not answer.
    [Theory]
    [InlineData("kms/kms.json", 30, true)]
    [InlineData("kms/kms.json", 90, false)]
    [InlineData("kms/kms.json", -600, false)]
    [InlineData("kms/records/anchor", 30, true)]
    [InlineData("endpoint/server.crt", 30, true)]
    [InlineData("kms/time.json", 30, false)]
    [InlineData("endpoint/key-uses.json", 30, false)]
    public async Task File_makes_a_backup_due_when_a_restore_needs_its_change(string name, int minutesAgo, bool isDue)
    {
        using var world = new BackupWorld();
        world.CreateKms();
        var (file, now) = (Path.Combine(world.Layout.Root, name), DateTime.UtcNow);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.AppendAllText(file, "");
        File.SetLastWriteTimeUtc(Path.Combine(world.Layout.Root, "kms", "kms.json"), now.AddDays(-1));
        File.SetLastWriteTimeUtc(file, now.AddMinutes(-minutesAgo));

        var gap = await BackupGap.FindAsync(
            world.Layout,
            world.Cluster.Cluster,
            new(1, 1, 1),
            now.AddHours(-1),
            TimeSpan.FromMinutes(1),
            TestContext.Current.CancellationToken
        );

        Assert.Equal(isDue, gap.Exists);
    }
}
