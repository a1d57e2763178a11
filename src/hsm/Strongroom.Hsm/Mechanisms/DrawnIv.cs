namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The IV that the HSM generated for an operation. The client writes it into the caller's parameter. Absent if the caller's own IV was
/// used.
/// </summary>
public readonly record struct DrawnIv(ReadOnlyMemory<byte>? Bytes)
{
    public static DrawnIv None => default;
}
