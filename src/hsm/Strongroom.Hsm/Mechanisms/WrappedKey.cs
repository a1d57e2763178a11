namespace Strongroom.Hsm.Mechanisms;

/// <summary>A key that was wrapped with another key.</summary>
/// <param name="Iv">The IV, if the HSM generated one.</param>
public sealed record WrappedKey(ReadOnlyMemory<byte> Bytes, DrawnIv Iv);
