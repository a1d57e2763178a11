using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class JobLockTests : EmptyDeployment
{
    [Fact]
    public void Claim_excludes_only_the_same_job_of_the_same_cluster()
    {
        using var claim = JobLock.TryClaim(Layout, ClusterA, "one");
        using var otherJob = JobLock.TryClaim(Layout, ClusterA, "two");
        using var otherCluster = JobLock.TryClaim(Layout, ClusterB, "one");
        using var work = JobLock.TryLockExecution(Layout);

        Assert.True(claim is not null && otherJob is not null && otherCluster is not null && work is not null);
        Assert.Null(JobLock.TryClaim(Layout, ClusterA, "one"));
        Assert.Null(JobLock.TryLockExecution(Layout));
    }
}
