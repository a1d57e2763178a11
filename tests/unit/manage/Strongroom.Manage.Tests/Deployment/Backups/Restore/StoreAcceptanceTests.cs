using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Processes;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Restore;

public sealed class StoreAcceptanceTests : IDisposable
{
    private readonly BackupSite _site = new(hasRepository: false);
    private readonly StoreAcceptance _acceptance;

    public StoreAcceptanceTests()
    {
        _acceptance = new(_site.Layout, _site.Deploy(), () => [], _site, _site.Clock);
        var entry = new JournalEntry("restore", Cluster, ["--backup", "x.backup"], "install the KMS")
        {
            StepId = "install-kms",
            Backup = new("", false, false),
        };
        new Journal(_site.Layout).Change("restore", Cluster, _ => entry);
    }

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task Acceptance_is_refused_when_the_restore_has_open_steps()
    {
        // Without these, an acceptance that is not refused would start a real supervisor, and wait for it on the stopped clock.
        using var pidFile = PidFile.TryTake(_site.Layout, TimeProvider.System);
        await using var supervisor = new ScriptedSupervisor(_site.Layout.SupervisorSocket);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => _acceptance.RunAsync(Cancel).WaitAsync(Waiting.Limit, Cancel));

        Assert.Contains("Its last step was to install the KMS", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("--backup x.backup", refusal.Remedy, StringComparison.Ordinal);
        Assert.False(_acceptance.IsClusterAccepted);
        Assert.True(ClusterRestore.HasBegun(_site.Layout));
    }

    [Theory]
    [InlineData(Cluster, true)]
    [InlineData(OtherCluster, false)]
    public void Restore_stays_in_the_journal_only_while_its_own_KMS_waits(string waiting, bool stays)
    {
        new RestoredKmsFolder(_site.Layout).Reserve(waiting, replacesKms: false);
        Directory.CreateDirectory(Path.Combine(_site.Layout.RestoredKms.Root, "kms"));

        _acceptance.EndRestore();

        Assert.Equal(stays, ClusterRestore.HasBegun(_site.Layout));
    }

    [Fact]
    public void HSM_is_awaited_only_while_it_will_serve_without_a_person()
    {
        var active = new HsmStatus(Maker, Cluster, HsmRunState.Active, "", "file", "127.0.0.1", "", true, 1, 1, 1, 1, 1, new());
        (HsmStatus Hsm, bool IsStarting, bool Serves)[] cases =
        [
            (active, false, true),
            (active with { Cause = "catching up" }, true, false),
            (active with { State = HsmRunState.Initialized }, false, true),
            (active with { State = HsmRunState.Starting }, true, false),
            (active with { State = HsmRunState.Down }, true, false),
            (active with { State = HsmRunState.Down, IsSupervised = false }, false, false),
            (active with { State = HsmRunState.Sealed }, true, false),
            (active with { State = HsmRunState.Sealed, RootOfTrust = "passphrase" }, false, false),
            (active with { State = HsmRunState.Unaccepted }, false, false),
            (active with { State = HsmRunState.Failed }, false, false),
        ];

        Assert.All(cases, one => Assert.Equal((one.IsStarting, one.Serves), (StoreAcceptance.IsStarting(one.Hsm), StoreAcceptance.Serves(one.Hsm))));
        Assert.Equal((2UL, 7UL), StoreAcceptance.AnchorOf(active with { Report = new() { Anchor = new(2, 7) } }));
        Assert.Equal((0UL, 0UL), StoreAcceptance.AnchorOf(active));
    }
}
