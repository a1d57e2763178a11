using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Hsms.Fips;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Fips;

public sealed class FipsChoiceTests
{
    [Fact]
    public async Task Module_that_does_not_load_is_not_chosen()
    {
        using var machine = new MachineFolder();
        var choice = new FipsChoice(machine.Layout, machine, TimeProvider.System);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() =>
            choice.RunAsync(new(machine.PathOf("fips.so"), "fips.cnf"), TestContext.Current.CancellationToken)
        );

        Assert.Equal("Nothing was changed: fips.module and fips.config are absolute paths, and both are needed.", refusal.Message);
        Assert.Null(FipsFiles.OfMachine(machine.Layout));
    }
}
