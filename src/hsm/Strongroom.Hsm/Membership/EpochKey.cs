using System.Formats.Cbor;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The cluster key of a new epoch, which is sent to the members. It is encrypted for each member separately, so that an HSM that has left
/// the cluster can't read it, whatever keys it still has.
/// </summary>
/// <param name="DrawnBy">The member that generated the key.</param>
/// <param name="EndsTickets">Whether login tickets of earlier epochs become invalid. This is necessary if an HSM has left without being
/// erased, because it can still create such tickets.</param>
/// <param name="Envelopes">The encrypted key for each HSM, by HSM id.</param>
public sealed record EpochKey(ulong Epoch, string DrawnBy, bool EndsTickets, IReadOnlyDictionary<string, ReadOnlyMemory<byte>> Envelopes)
{
    internal const int Fields = 5;

    /// <summary>The signature of the member that generated the key, over <see cref="Statement"/>, by its hardware identity.</summary>
    public ReadOnlyMemory<byte> Signature { get; init; }

    /// <summary>Returns the bytes that <see cref="Signature"/> covers.</summary>
    public byte[] Statement(string cluster)
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        WriteFields(writer);
        return [.. "strongroom epoch v1\0"u8, .. System.Text.Encoding.ASCII.GetBytes(cluster + "\0"), .. writer.Encode()];
    }

    // Writes all fields except the signature, as one CBOR array.
    internal void WriteFields(CborWriter writer)
    {
        writer.WriteStartArray(Fields - 1);
        writer.WriteUInt64(Epoch);
        writer.WriteTextString(DrawnBy);
        writer.WriteBoolean(EndsTickets);
        writer.WriteStartArray(2 * Envelopes.Count);
        foreach ((string hsm, ReadOnlyMemory<byte> envelope) in Envelopes.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            writer.WriteTextString(hsm);
            writer.WriteByteString(envelope.Span);
        }

        writer.WriteEndArray();
        writer.WriteEndArray();
    }
}
