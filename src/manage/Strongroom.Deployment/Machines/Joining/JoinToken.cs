using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using Strongroom.Deployment.Machines.Etcd;

namespace Strongroom.Deployment.Machines.Joining;

/// <summary>
/// <c>SR1-CLUSTER-DATA</c>. It names a cluster, pins the inviting machine's certificate, and lets machines apply there until it expires. The data has the
/// expiry (8 bytes), the pin (20) and a tag (20) that only the inviting machine can compute.
/// </summary>
public sealed record JoinToken(ClusterId Cluster, DateTimeOffset Expires, byte[] Pin, string Text)
{
    private const int PinBytes = 20,
        TagBytes = 20;

    public static JoinToken Create(ClusterId cluster, MemberFiles files, DateTimeOffset expires)
    {
        var signed = new byte[sizeof(long) + PinBytes];
        BinaryPrimitives.WriteInt64BigEndian(signed, expires.ToUnixTimeSeconds());
        MachinePort.PinOf(File.ReadAllText(files.Certificate)).AsSpan(0, PinBytes).CopyTo(signed.AsSpan(sizeof(long)));
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, File.ReadAllBytes(files.Key), 32, info: "strongroom join token 1"u8.ToArray());
        return Parse(
            $"SR1-{cluster.Value["cluster-".Length..]}-{Base64Url.EncodeToString([.. signed, .. HMACSHA256.HashData(key, signed).AsSpan(0, TagBytes)])}"
        );
    }

    public static JoinToken Parse(string text) =>
        text.Split('-', 3) is ["SR1", var cluster, { Length: 64 } data]
        && ResourceName.IsOf($"cluster-{cluster}", "cluster-")
        && Base64Url.IsValid(data, out var length)
        && length == sizeof(long) + PinBytes + TagBytes
        && Base64Url.DecodeFromChars(data) is var bytes
        && BinaryPrimitives.ReadInt64BigEndian(bytes) is > 0 and < 1L << 36 and var expires
            ? new(ClusterId.Parse($"cluster-{cluster}"), DateTimeOffset.FromUnixTimeSeconds(expires), bytes[sizeof(long)..^TagBytes], text)
            : throw new RefusalException("The token is incomplete or mistyped.", "Copy the whole line that `strongroom machine invite` has printed.");

    /// <summary>Whether this machine has created it for this cluster. It may have expired.</summary>
    public bool IsOf(ClusterId cluster, MemberFiles files) =>
        CryptographicOperations.FixedTimeEquals(
            System.Text.Encoding.UTF8.GetBytes(Text),
            System.Text.Encoding.UTF8.GetBytes(Create(cluster, files, Expires).Text)
        );

    public override string ToString() => $"a token for {Cluster}";
}
