using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Upgrades;
using Strongroom.Kms;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Upgrades;

public sealed class EarlierReleasesTests : EmptyDeployment
{
    [Theory]
    [InlineData("this KMS server was withdrawn, or is not enrolled: ask an admin", KmsObstacle.NotEnrolled)]
    [InlineData("its records are encrypted under a metadata key that is missing", KmsObstacle.KeyMissing)]
    [InlineData("no HSM answers", KmsObstacle.Other)]
    public void Obstacle_is_found_in_the_cause(string cause, KmsObstacle obstacle) => Assert.Equal(obstacle, EarlierReleases.KmsObstacleIn(cause));

    [Fact]
    public void Address_is_the_last_word_of_the_cause() => Assert.Equal("127.0.0.1:5696", EarlierReleases.KmipAddressIn("serves at 127.0.0.1:5696"));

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
