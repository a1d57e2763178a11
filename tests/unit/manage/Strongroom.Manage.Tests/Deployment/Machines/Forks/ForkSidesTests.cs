using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class ForkSidesTests : IDisposable
{
    private static readonly HeadId Lost = new(new(2, 7), default);

    private readonly MachineFolder _machine = new();

    public ForkSidesTests() => _machine.AddMember();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ForkSides Sides => new(_machine.Layout, _machine.List, new TestClock());

    public void Dispose() => _machine.Dispose();

    [Theory]
    [InlineData(false, true, false, null, false, true)]
    [InlineData(true, true, false, null, false, false)]
    [InlineData(false, false, false, null, false, false)]
    [InlineData(false, true, false, "2/7", true, false)]
    [InlineData(false, true, true, null, false, false)]
    [InlineData(false, true, true, "2/6", false, false)]
    [InlineData(false, true, true, "2/7", false, true)]
    public void Data_may_be_replaced_only_when_no_side_is_unsaved(
        bool isMissing,
        bool isKmsChecked,
        bool isAbandoned,
        string? noted,
        bool isOpen,
        bool expected
    )
    {
        var facts = new ForkFacts(isMissing ? [new(WitnessedHead.Own, Lost)] : [], []) { IsKmsChecked = isKmsChecked, Abandoned = isAbandoned ? [Lost] : [] };
        if (noted is not null)
        {
            new ForkReport(noted) { IsAbandoned = !isOpen }.Write(_machine.List);
        }

        Assert.Equal(expected, ForkSides.AreSettled(_machine.List, facts));
    }

    [Fact]
    public async Task End_forgets_a_fork_that_has_healed()
    {
        new ForkReport("2/7").Write(_machine.List);
        var exported = Directory.CreateDirectory(Path.GetDirectoryName(Sides.OwnSide.Cluster)!).FullName;

        Assert.Null(await Sides.EndAsync(new([], []), Cancel));

        Assert.Null(_machine.List.Notes.ReadFork());
        Assert.False(Directory.Exists(exported));
    }

    [Fact]
    public async Task End_notes_an_abandoned_side_and_keeps_the_name_of_its_backup()
    {
        var facts = new ForkFacts([], []) { Abandoned = [Lost], IsKmsChecked = true };
        new ForkReport("2/7") { HasHistory = false }.Write(_machine.List);

        Assert.Null(await Sides.EndAsync(facts, Cancel));
        Assert.True(ForkSides.AreSettled(_machine.List, facts));

        new ForkReport("2/7") { IsAbandoned = true, OwnBackup = "own.backup" }.Write(_machine.List);
        Assert.Null(await Sides.EndAsync(facts, Cancel));
        Assert.Equal("own.backup", _machine.List.Notes.ReadFork()?.OwnBackup);
    }
}
