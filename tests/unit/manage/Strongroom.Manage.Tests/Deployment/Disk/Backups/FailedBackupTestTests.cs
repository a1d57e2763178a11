using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class FailedBackupTestTests : EmptyDeployment
{
    [Fact]
    public async Task Only_failed_and_interrupted_tests_stay_listed()
    {
        var clock = new TestClock(Now);
        Task<int> RunAsync(Func<Task<int>> test) => FailedBackupTest.RecordAsync(Layout, ClusterA, clock, test);

        await Assert.ThrowsAsync<IOException>(() => RunAsync(() => throw new IOException("damaged")));
        clock.Advance(TimeSpan.FromHours(1));
        await Assert.ThrowsAsync<OperationCanceledException>(() => RunAsync(() => throw new OperationCanceledException()));
        clock.Advance(TimeSpan.FromHours(1));
        Assert.Equal(5, await RunAsync(() => Task.FromResult(5)));

        Assert.Collection(
            FailedBackupTest.ReadAll(Layout, ClusterA),
            first => Assert.Equal(new FailedBackupTest(Now, "damaged"), first),
            second => Assert.Contains("interrupted", second.Cause, StringComparison.Ordinal)
        );
        Assert.Empty(FailedBackupTest.ReadAll(Layout, ClusterB));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(Layout.TestedBackups));
    }

    [Fact]
    public void Failures_are_listed_from_the_oldest_and_other_files_are_ignored()
    {
        Array.ForEach([3, 1, 5, 2, 4], day => Put($"tested-backups/{ClusterA}.2030010{day}T130000000Z.failed"));
        Put($"tested-backups/{ClusterA}.undated.failed");
        Put($"tested-backups/{ClusterA}.20300106T130000000Z.json");

        var times = FailedBackupTest.ReadAll(Layout, ClusterA).Select(test => test.Began);

        Assert.Equal(Enumerable.Range(0, 5).Select(days => Now.AddDays(days).AddHours(13)), times);
    }
}
