namespace Strongroom.Metrics;

/// <summary>Durations, counted in buckets.</summary>
/// <param name="Name">The metric's name in /metrics, without labels, such as strongroom_call_seconds.</param>
/// <param name="Labels">The labels as /metrics shows them, such as use="sign",mechanism="CKM_ECDSA".</param>
/// <param name="Bounds">The upper limits of the buckets in seconds, in ascending order. Larger values are counted in one more bucket.</param>
/// <param name="Counts">The number of values in each bucket. This list has one element more than <paramref name="Bounds"/>.</param>
/// <param name="Sum">The sum of all values, in seconds.</param>
public sealed record Histogram(string Name, string Labels, IReadOnlyList<double> Bounds, IReadOnlyList<ulong> Counts, double Sum);
