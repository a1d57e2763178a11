using System.Buffers.Binary;
using Strongroom.Hsm.Membership;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// Generates handles. The handle of a token object is computed from the request that creates it (HMAC-SHA-256 with a key of the cluster).
/// So if a request is repeated, even on another HSM, it leads to the same record, and only one object is stored. Without that key nobody
/// can choose a handle, and the handle of a destroyed object is not used again.
/// </summary>
internal sealed class HandleSource(LastingKeys keys) : IDisposable
{
    private const ulong TokenMask = (1UL << 62) - 1;

    private readonly SecretBuffer _key = keys.Open(LastingKeys.Handle);

    // A session object's handle consists of these 30 random bits and a counter of 32 bits.
    private readonly ulong _sessionBase = (RandomNumber.Generate() & ((1UL << 30) - 1)) << 32;
    private long _sessions;

    /// <summary>Returns the handle of a token object.</summary>
    /// <param name="part">1 for the private key of a key pair, else 0.</param>
    /// <param name="attempt">Starts at 0. The caller increases it if another object already has the handle.</param>
    public ObjectHandle ForToken(CreationId creationId, int part, int attempt)
    {
        Span<byte> input = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(input, creationId.Number.Value);
        BinaryPrimitives.WriteInt32BigEndian(input[8..], part);
        BinaryPrimitives.WriteInt32BigEndian(input[12..], attempt);
        Span<byte> mac = stackalloc byte[HmacSha256.Size];
        HmacSha256.Compute(_key.Span, creationId.Instance.ToArray(), mac, input);
        ulong handle = BinaryPrimitives.ReadUInt64BigEndian(mac) & TokenMask;
        return handle != 0 ? new ObjectHandle(handle) : ForToken(creationId, part, attempt + 1);
    }

    /// <summary>Returns a new session object handle. The chance that the previous process used it is 2^-30.</summary>
    public ObjectHandle ForSession() => ObjectHandle.ForSession(_sessionBase | (ulong)Interlocked.Increment(ref _sessions));

    public void Dispose() => _key.Dispose();
}
