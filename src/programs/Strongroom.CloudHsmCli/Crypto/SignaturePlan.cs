namespace Strongroom.CloudHsmCli.Crypto;

/// <summary>
/// How a command signs or verifies. If the data must be hashed, this program does it and sends the digest to the HSM. So the data may have
/// any length.
/// </summary>
/// <param name="Hash">The hash of the data. Null if the HSM needs the data itself.</param>
/// <param name="IsDigest">Whether the user's data is already a digest.</param>
internal sealed record SignaturePlan(WireMechanism Mechanism, HashFunction? Hash, bool IsDigest)
{
    /// <summary>The required length of the data in bytes. Null if any length is accepted.</summary>
    public int? Size { get; init; }

    /// <summary>The bytes before the digest.</summary>
    public byte[] Prefix { get; init; } = [];

    /// <summary>Checks the length of input that is signed without hashing, such as a digest.</summary>
    public byte[] RequireValidLength(byte[] data)
    {
        if (Hash is not null)
        {
            return Hash.RequireDigestLength(data);
        }

        return Size is { } size && data.Length != size ? throw new CommandRefusedException($"The data must have {size} bytes; {data.Length} were given") : data;
    }
}
