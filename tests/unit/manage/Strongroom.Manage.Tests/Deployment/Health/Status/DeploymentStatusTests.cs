using Strongroom.Deployment.Backups.Checks;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class DeploymentStatusTests
{
    [Theory]
    [InlineData(0, HsmRunState.Down, false, true)]
    [InlineData(1, HsmRunState.Down, false, false)]
    [InlineData(0, HsmRunState.Down, true, false)]
    [InlineData(0, HsmRunState.Sealed, false, false)]
    public void Deployment_is_stopped_only_when_no_process_may_run(int supervisor, HsmRunState state, bool isSilent, bool isStopped)
    {
        var down = Healthy.Hsm with { State = HsmRunState.Down };
        var status = new DeploymentStatus("/srv", supervisor, [down, down with { State = state, IsSilent = isSilent }]);
        Assert.Equal(isStopped, status.IsStopped);
    }

    [Fact]
    public void Deployment_serves_only_when_it_has_HSMs_and_all_serve()
    {
        Assert.True(Of(Healthy.Hsm, Healthy.Hsm).IsServing);
        Assert.False(Of(Healthy.Hsm, Healthy.Hsm with { Cause = "no store" }).IsServing);
        Assert.False(Of().IsServing);
    }

    [Theory]
    [InlineData(7UL, 3UL)]
    [InlineData(10UL, 0UL)]
    [InlineData(0UL, null)]
    public void Lag_is_measured_within_the_same_cluster(ulong sequence, ulong? behind)
    {
        var hsm = Healthy.Hsm with { Sequence = sequence };
        var status = Of(hsm, hsm with { Sequence = 10 }, hsm with { Cluster = "cluster-bbbbbbbbbbb", Sequence = 99 });
        Assert.Equal(behind, status.CountCommitsBehind(hsm));
    }

    [Fact]
    public void Machine_may_not_be_removed_while_the_store_may_lack_keys()
    {
        Assert.True(With(BackupProblemKind.Missing).Machines!.MayRemove);
        Assert.False(With(BackupProblemKind.Outranked).Machines!.MayRemove);
        Assert.False((Healthy.Status with { Forks = [new("", "", [])] }).Machines!.MayRemove);

        static DeploymentStatus With(BackupProblemKind problem) => Healthy.Status with { Backups = [new("", "", null, null, [new(problem, "", true)])] };
    }

    [Fact]
    public void States_are_printed_as_AWS_names_them_or_as_a_number()
    {
        Assert.Equal("CREATE_IN_PROGRESS", CloudHsmState.CreateInProgress.ToText());
        Assert.Equal("state 999", ((HsmRunState)999).ToText());
    }

    private static DeploymentStatus Of(params HsmStatus[] hsms) => new("/srv", 1, hsms);
}
