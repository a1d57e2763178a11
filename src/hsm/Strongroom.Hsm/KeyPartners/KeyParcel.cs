using Strongroom.Store;

namespace Strongroom.Hsm.KeyPartners;

/// <summary>
/// A multi-Region KMS key that is sent to another cluster: <c>[1, sender, receiver, until, private key, key id, details, envelope]</c>,
/// signed by the sender.
/// </summary>
/// <param name="Sender">The public key that identifies the sending cluster to its partners.</param>
/// <param name="To">The address from the receiver, without its point.</param>
/// <param name="Details">Data about the key from the sender's KMS for the receiver's KMS.</param>
/// <param name="Envelope">The key material, encrypted for the point of the address.</param>
internal sealed record KeyParcel(ReadOnlyMemory<byte> Sender, KeyAddress To, string Key, ReadOnlyMemory<byte> Details, ReadOnlyMemory<byte> Envelope)
{
    public const string Kind = "key parcel";

    private const int Format = 1;
    private const int Fields = 8;

    /// <summary>The purpose of the envelope, which is authenticated with it.</summary>
    public string Purpose => $"kms key {Key} from {Convert.ToHexStringLower(Sender.Span)} to {Convert.ToHexStringLower(To.Cluster.Span)}";

    public byte[] Write() => RecordCbor.Write(Fields, Format, writer =>
        {
            writer.WriteByteString(Sender.Span);
            writer.WriteByteString(To.Cluster.Span);
            writer.WriteInt64(To.Until.ToUnixTimeSeconds());
            writer.WriteByteString(To.PrivateKey.Span);
            writer.WriteTextString(Key);
            writer.WriteByteString(Details.Span);
            writer.WriteByteString(Envelope.Span);
        });

    /// <summary>Reads a signed parcel and verifies the signature of its sender. Null if it is not valid.</summary>
    public static KeyParcel? Read(ReadOnlyMemory<byte> signed) => ClusterSignature.Decode(signed, Fields, Format, reader =>
        {
            byte[] sender = reader.ReadByteString();
            var to = new KeyAddress(
                Cluster: reader.ReadByteString(),
                Point: default,
                Until: DateTimeOffset.FromUnixTimeSeconds(reader.ReadInt64()),
                PrivateKey: reader.ReadByteString()
            );
            var parcel = new KeyParcel(sender, to, Key: reader.ReadTextString(), Details: reader.ReadByteString(), Envelope: reader.ReadByteString());
            return ClusterSignature.IsSignedBy(sender, Kind, signed) ? parcel : null;
        });
}
