using System.Net;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Moving;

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
        machine.List.Keep([MachineFolder.Named('a'), MachineFolder.Named('b')]);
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
}
