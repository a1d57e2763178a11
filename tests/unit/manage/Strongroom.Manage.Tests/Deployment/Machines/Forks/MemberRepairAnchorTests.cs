using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

[Collection(nameof(ScriptedClusters))]
public sealed class MemberRepairAnchorTests(TestHsm hsm)
{
    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, 20)]
    public async Task Old_data_goes_only_after_a_calm_time_in_which_the_hsm_has_found_no_fork(bool isSuspended, int seconds)
    {
        await using var cluster = new ScriptedCluster(hsm, isSuspended ? "behind leader voter" : "voter leader voter");
        var (list, clock) = (cluster.List, new TestClock());
        File.Copy(list.Data.Database, list.Data.DatabaseAtStart);
        var (etcd, own) = (cluster.Members, cluster.All[0].EtcdAddress);
        using var repair = new MemberRepair(cluster.Layout, list, clock, NullLogger.Instance);
        Assert.True(await HasCopyAfterAsync(0));

        // The calm time begins again after a suspension, an alarm, a silent member and a lost majority.
        if (isSuspended)
        {
            Assert.True(await HasCopyAfterAsync(8));
            Assert.True(list.Data.IsSuspended);
            etcd.Answers.Remove(own);
            Assert.True(await HasCopyAfterAsync(seconds - 1));
            etcd.Change(1, status => status with { KnowsDamage = true });
            etcd.Alarms.Add((1, false));
            Assert.True(await HasCopyAfterAsync(seconds));
        }
        else
        {
            var answer = etcd.Answers[own];
            etcd.Answers.Remove(own);
            Assert.True(await HasCopyAfterAsync(seconds));
            etcd.Answers[own] = answer;
        }

        etcd.CutOff.UnionWith(etcd.Answers.Keys);
        Assert.True(await HasCopyAfterAsync(seconds));
        etcd.CutOff.Clear();
        Assert.True(await HasCopyAfterAsync(seconds - 1));
        new ForkReport("1/9").Write(list);
        Assert.True(await HasCopyAfterAsync(1));
        list.Notes.DeleteFork();
        Assert.False(await HasCopyAfterAsync(0));

        Assert.Equal(!isSuspended, list.Data.HasDatabase);
        Assert.Equal(isSuspended, Directory.GetDirectories(list.Files.Folder, "old-data-*") is [_]);

        async Task<bool> HasCopyAfterAsync(int passed)
        {
            clock.Advance(TimeSpan.FromSeconds(passed));
            await repair.StepAsync(TestContext.Current.CancellationToken);
            return list.Data.HasCopyAtStart;
        }
    }
}
