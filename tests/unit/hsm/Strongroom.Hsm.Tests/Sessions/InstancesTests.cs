using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Tests.Sessions;

public sealed class InstancesTests
{
    [Fact]
    public void Full_table_drops_the_instance_that_has_had_no_connection_for_the_longest_time()
    {
        const int Max = SessionLimits.Instances;
        List<CallingInstance> cleared = [];
        var instances = new Instances(new TestBootClock(() => TimeSpan.Zero), new Budget(), cleared.Add);
        CallingInstance[] all = [.. Enumerable.Range(0, Max).Select(number => Attach(number).Value)];
        Assert.Equal(Refusals.TooManyInstances, Attach(Max).Cause);

        Array.ForEach([all[9], all[7], all[3]], caller => instances.Detach(caller));
        Assert.Same(all[9], Attach(9).Value);

        Assert.Equal([true, true, false], Enumerable.Range(Max, 3).Select(number => Attach(number).IsOk).ToList());
        Assert.Equal([all[7], all[3]], cleared);
        Assert.Equal(new LimitUse("instances", Max, Max, Evicted: 2, Refused: 2), instances.ReadLimit());

        Outcome<CallingInstance> Attach(int number) => instances.Attach(new InstanceKey([.. BitConverter.GetBytes(number), .. new byte[InstanceKey.Size - 4]]));
    }
}
