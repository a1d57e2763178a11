using Strongroom.Store;

namespace Strongroom.Hsm.KeyPartners;

/// <summary>
/// An address to which other clusters can send KMS keys: <c>[1, its public key, point, until, private key]</c>, signed by the cluster. Each
/// address has its own key pair on P-384. The private key is part of the address, encrypted under a domain key of the cluster. So the
/// cluster does not store it, and when that domain key is destroyed, nobody can decrypt keys that were sent to the address.
/// </summary>
/// <param name="Cluster">The public key that identifies the cluster to its partners.</param>
/// <param name="Point">The public point for which keys are encrypted.</param>
/// <param name="PrivateKey">The encrypted private key. Only that cluster can decrypt it.</param>
internal sealed record KeyAddress(ReadOnlyMemory<byte> Cluster, ReadOnlyMemory<byte> Point, DateTimeOffset Until, ReadOnlyMemory<byte> PrivateKey)
{
    public const string Kind = "key address";

    private const int Format = 1;
    private const int Fields = 5;

    public byte[] Write() => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteByteString(Cluster.Span);
            writer.WriteByteString(Point.Span);
            writer.WriteInt64(Until.ToUnixTimeSeconds());
            writer.WriteByteString(PrivateKey.Span);
        });

    /// <summary>Reads a signed address and verifies the signature of its cluster. Null if it is not valid.</summary>
    public static KeyAddress? Read(ReadOnlyMemory<byte> signed) => ClusterSignature.Decode(signed, Fields, Format, reader =>
        {
            var address = new KeyAddress(
                Cluster: reader.ReadByteString(),
                Point: reader.ReadByteString(),
                Until: DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64()),
                PrivateKey: reader.ReadByteString()
            );
            bool isSigned = address.Cluster.Length == Ed25519.KeySize && ClusterSignature.IsSignedBy(address.Cluster, Kind, signed);
            return isSigned && IsOnCurve(address.Point.Span) ? address : null;
        });

    private static bool IsOnCurve(ReadOnlySpan<byte> point)
    {
        bool isOnCurve = EvpKey.TryOpenEcPublic(EcCurve.P384, point, out EvpKey? key);
        key?.Dispose();
        return isOnCurve;
    }
}
