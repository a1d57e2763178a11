using Strongroom.Client.Connections;

namespace Strongroom.HsmHost.Protocol;

public sealed class HsmPaceTests
{
    [Fact]
    public void Estimate_is_the_shortest_round_trip_and_the_smoothed_time_of_each_call()
    {
        var pace = new HsmPace();
        Assert.False(pace.IsKnown);

        pace.Record(TimeSpan.FromMilliseconds(10), 2);
        Assert.Equal((10.0, 50.0), (pace.EstimateMilliseconds(0), pace.EstimateMilliseconds(8)));
        pace.Record(TimeSpan.FromMilliseconds(26), 2);
        Assert.Equal((10.0, 53.0), (pace.EstimateMilliseconds(0), pace.EstimateMilliseconds(8)));
        pace.Record(TimeSpan.FromMilliseconds(6), 1);
        Assert.Equal((6.0, 43.625), (pace.EstimateMilliseconds(0), pace.EstimateMilliseconds(8)));
    }
}
