namespace Strongroom.Metrics;

/// <summary>A counter or gauge.</summary>
/// <param name="Name">The metric's name in /metrics, including labels, such as
/// strongroom_operations_total{use="sign",mechanism="CKM_ECDSA",result="ok"}.</param>
/// <param name="IsGauge">Whether the value can decrease.</param>
public readonly record struct Counter(string Name, ulong Value, bool IsGauge = false);
