namespace Strongroom.Hsm.Mechanisms;

/// <param name="Iv">The IV, if the HSM generated one.</param>
public sealed record WrappedKey(ReadOnlyMemory<byte> Bytes, DrawnIv Iv);
