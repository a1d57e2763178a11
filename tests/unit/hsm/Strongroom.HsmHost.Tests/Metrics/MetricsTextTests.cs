using Strongroom.Metrics;

namespace Strongroom.HsmHost.Metrics;

public sealed class MetricsTextTests
{
    private static string Help(string name) => "Counted things.";

    [Fact]
    public void Counters_with_the_same_name_are_grouped_under_their_type() =>
        Assert.Equal(
            """
            # HELP strongroom_operations_total Counted things.
            # TYPE strongroom_operations_total counter
            strongroom_operations_total{use="sign"} 3
            strongroom_operations_total{use="verify"} 4
            # HELP strongroom_keys Counted things.
            # TYPE strongroom_keys gauge
            strongroom_keys 7

            """,
            MetricsText.Render(
                [
                    new("strongroom_operations_total{use=\"sign\"}", 3),
                    new("strongroom_keys", 7, IsGauge: true),
                    new("strongroom_operations_total{use=\"verify\"}", 4),
                ],
                [],
                Help
            )
        );

    [Fact]
    public void Histogram_buckets_are_cumulative() =>
        Assert.Equal(
            """
            # HELP strongroom_operation_seconds Counted things.
            # TYPE strongroom_operation_seconds histogram
            strongroom_operation_seconds_bucket{use="sign",le="0.001"} 2
            strongroom_operation_seconds_bucket{use="sign",le="1"} 2
            strongroom_operation_seconds_bucket{use="sign",le="+Inf"} 5
            strongroom_operation_seconds_sum{use="sign"} 9.5
            strongroom_operation_seconds_count{use="sign"} 5

            """,
            MetricsText.Render([], [new Histogram("strongroom_operation_seconds", "use=\"sign\"", [0.001, 1], [2, 0, 3], 9.5)], Help)
        );

    [Fact]
    public void Histogram_without_labels_prints_no_empty_labels() =>
        Assert.Equal(
            """
            # HELP strongroom_find_seconds Counted things.
            # TYPE strongroom_find_seconds histogram
            strongroom_find_seconds_bucket{le="0.001"} 2
            strongroom_find_seconds_bucket{le="+Inf"} 3
            strongroom_find_seconds_sum 4.5
            strongroom_find_seconds_count 3

            """,
            MetricsText.Render([], [new Histogram("strongroom_find_seconds", "", [0.001], [2, 1], 4.5)], Help)
        );
}
