using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Strongroom.Deployment.Disk.Machines;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>
/// <c>SR1-CLUSTER-DATA</c>. It names a cluster, pins the inviting machine's certificate, and lets machines apply there until it expires. The data has the
/// expiry (8 bytes), the pin (20) and a tag (20) that only the inviting machine can compute.
/// </summary>
public sealed record JoinToken(ClusterId Cluster, DateTimeOffset Expires, byte[] Pin, string Text)
{
    private const int PinBytes = 20;
    private const int TagBytes = 20;

    public static JoinToken Create(ClusterId cluster, MemberFiles files, DateTimeOffset expires)
    {
        var signed = new byte[sizeof(long) + PinBytes];
        BinaryPrimitives.WriteInt64BigEndian(signed, expires.ToUnixTimeSeconds());
        MachinePort.PinOf(files.ReadCertificate()).AsSpan(0, PinBytes).CopyTo(signed.AsSpan(sizeof(long)));
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, files.ReadKey(), 32, info: "strongroom join token 1"u8.ToArray());
        var tag = HMACSHA256.HashData(key, signed).AsSpan(0, TagBytes);
        var data = Base64Url.EncodeToString([.. signed, .. tag]);
        return Parse($"SR1-{cluster.Value["cluster-".Length..]}-{data}");
    }

    public static JoinToken Parse(string text)
    {
        if (text.Split('-', 3) is not ["SR1", var cluster, var data] || !ResourceName.IsValid($"cluster-{cluster}", "cluster-"))
        {
            throw Mistyped();
        }

        if (data.Length != 64 || !Base64Url.IsValid(data, out var length) || length != sizeof(long) + PinBytes + TagBytes)
        {
            throw Mistyped();
        }

        var bytes = Base64Url.DecodeFromChars(data);
        var expires = BinaryPrimitives.ReadInt64BigEndian(bytes);
        if (expires is <= 0 or >= 1L << 36) // DateTimeOffset would throw for much later times.
        {
            throw Mistyped();
        }

        return new(ClusterId.Parse($"cluster-{cluster}"), DateTimeOffset.FromUnixTimeSeconds(expires), bytes[sizeof(long)..^TagBytes], text);
    }

    /// <summary>Whether this machine has created it for this cluster. It may have expired.</summary>
    public bool IsIssuedFor(ClusterId cluster, MemberFiles files)
    {
        var expected = Create(cluster, files, Expires).Text;
        return CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(Text), Encoding.UTF8.GetBytes(expected));
    }

    public override string ToString() => $"a token for {Cluster}";

    private static RefusalException Mistyped() =>
        new("The token is incomplete or mistyped.", "Copy the whole line that `strongroom machine invite` has printed.");
}
