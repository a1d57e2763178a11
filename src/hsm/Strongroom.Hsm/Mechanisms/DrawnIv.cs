namespace Strongroom.Hsm.Mechanisms;

/// <summary>The IV that the HSM generated for an operation. The client writes it into the caller's parameter.</summary>
/// <param name="Bytes">Null if the HSM generated no IV, or put it into the ciphertext.</param>
public readonly record struct DrawnIv(ReadOnlyMemory<byte>? Bytes)
{
    public static DrawnIv None => default;
}
