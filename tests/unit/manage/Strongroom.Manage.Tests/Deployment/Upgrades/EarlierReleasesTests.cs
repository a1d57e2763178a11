using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Upgrades;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Upgrades;

public sealed class EarlierReleasesTests : EmptyDeployment
{
    [Fact]
    public void Journal_gives_an_id_only_to_the_acceptance_that_has_none()
    {
        const string Acceptance = "let the admins accept the cluster, and apply its shared settings";
        var journal = new Journal(Layout);
        journal.Change("a", ClusterA, _ => new("a", ClusterA, [], Acceptance));
        journal.Change("b", ClusterA, _ => new("b", ClusterA, [], Acceptance) { StepId = "own" });
        journal.Change("c", ClusterA, _ => new("c", ClusterA, [], "other"));

        Assert.Equal([ClusterRestore.AcceptanceStepId, "own", "none"], journal.Read().Select(entry => entry.StepId ?? "none"));
    }

    [Fact]
    public void Copy_of_a_seed_is_found_when_it_exists()
    {
        Assert.Null(new EarlierReleases(Layout).FindSeedCopy());

        Assert.Equal(Put("kms/seed.json"), new EarlierReleases(Layout).FindSeedCopy());
    }
}
