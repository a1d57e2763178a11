using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Moving;
using Strongroom.Deployment.Procedures;
using Strongroom.Manage.Tests.Deployment.Procedures;

namespace Strongroom.Manage.Tests.Deployment.Machines.Moving;

public sealed class MachineMoveTests
{
    // The checks run in a fixed order, so the second refusal shows that the first check has passed.
    [Theory]
    [InlineData("127.0.0.9", true, "change to 127.0.0.9 has not finished")]
    [InlineData("127.0.0.9", false, "127.0.0.2 is the address of the machine b")]
    [InlineData("127.0.0.2", true, "127.0.0.2 is the address of the machine b")]
    public async Task Move_is_refused_when_another_has_begun_or_the_address_is_taken(string earlier, bool hasBegun, string cause)
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a'), MachineFolder.Named('b')]);
        var next = new NextIdentity(machine.List.Files);
        next.Create(machine.List.Member, IPAddress.Parse(earlier));
        if (hasBegun)
        {
            next.BeginUse();
        }

        var move = new MachineMove(machine.Layout, IPAddress.Parse("127.0.0.2"), new RecordedHsmCommands(), machine);
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => move.RunAsync(TestContext.Current.CancellationToken));

        Assert.Contains(cause, refusal.Message);
        Assert.Equal(earlier, next.Addresses?.To);
    }

    [Theory]
    [InlineData("127.0.0.1", "203.0.113.2", "203.0.113.2 is not an address of this machine.")]
    [InlineData("203.0.113.1", "127.0.0.2", "can't reach an HSM on a loopback address")]
    public async Task Move_is_refused_when_the_address_is_unusable(string present, string wanted, string cause)
    {
        using var machine = new MachineFolder();
        machine.AddMember(present);

        // If the check is missing, the address of b still stops the move before anything starts.
        machine.List.SaveAndTrust([MachineFolder.Named('a'), MachineFolder.Named('b') with { Address = wanted }]);
        var move = await ListStepsAsync(machine, wanted);

        Assert.Contains(cause, await move.ReadRefusalAsync("check the address"));
    }

    [Fact]
    public async Task Move_is_refused_when_the_new_address_is_gone_after_the_approval()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var move = await ListStepsAsync(machine, "203.0.113.2");
        await move.RunStepAsync("create-certificate");

        Assert.Equal("203.0.113.2 is not an address of this machine.", await move.ReadRefusalAsync("check-again"));
    }

    [Fact]
    public async Task Move_does_not_wait_for_admins_at_an_address_that_is_gone()
    {
        using var machine = new MachineFolder();
        machine.AddMember("203.0.113.1");
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var move = await ListStepsAsync(machine, "203.0.113.2");
        await move.RunStepAsync("create-certificate");

        Assert.StartsWith("check the address, check-again, move-member, ", await move.ListPendingAsync());
    }

    [Fact]
    public async Task Finished_move_is_not_undone_when_only_its_identity_files_are_left()
    {
        using var machine = new MachineFolder();
        machine.AddMember();
        machine.List.SaveAndTrust([MachineFolder.Named('a')]);
        var next = new NextIdentity(machine.List.Files);
        next.Create(machine.List.Member, IPAddress.Parse("127.0.0.9"));
        machine.ChangeMember(member => member with { Address = "127.0.0.9" });
        var hsm = machine.AddHsm(address: "127.0.0.9", json: """{"address":"127.0.0.9","store":"old"}""");

        await (await ListStepsAsync(machine, "127.0.0.8")).RunStepAsync("undo");

        Assert.Equal("127.0.0.9", HsmSettings.ReadAddress(machine.Layout, hsm.Id));
        Assert.Null(next.Addresses);
    }

    private static async Task<Procedure> ListStepsAsync(MachineFolder machine, string address)
    {
        var progress = new ChosenSteps();
        var move = new MachineMove(machine.Layout, IPAddress.Parse(address), new RecordedHsmCommands(), progress);
        await move.RunAsync(TestContext.Current.CancellationToken);
        return progress.Whole;
    }
}
