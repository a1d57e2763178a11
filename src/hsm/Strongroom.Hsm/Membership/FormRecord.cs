using System.Formats.Cbor;
using System.Globalization;
using Strongroom.Store;

namespace Strongroom.Hsm.Membership;

/// <summary>
/// The newest record format that the cluster writes: <c>[1, format]</c> under <c>form</c>. It increases when every HSM can read the next
/// format, and never decreases.
/// </summary>
internal sealed record FormRecord(int Form)
{
    public const string Path = "form";

    private const int Format = 1;

    public byte[] Write()
    {
        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(2);
        writer.WriteInt32(Format);
        writer.WriteInt32(Form);
        writer.WriteEndArray();
        return writer.Encode();
    }

    /// <exception cref="StoreException">This program is too old for the cluster's records.</exception>
    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static FormRecord Read(ReadOnlyMemory<byte> content)
    {
        try
        {
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            int? fields = reader.ReadStartArray();
            if (fields != 2 || reader.ReadInt32() != Format)
            {
                throw new FormatException($"{Path} has a format that this version does not know.");
            }

            int form = reader.ReadInt32();
            return form <= Member.NewestForm
                ? new FormRecord(form)
                : throw new StoreException(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"this HSM's program is too old: it can read record formats up to {Member.NewestForm}, but the cluster writes format {form} since all HSMs were upgraded. Install the version of the other HSMs, and start this HSM again"
                    )
                );
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException)
        {
            throw new FormatException($"{Path} can't be read: {broken.Message}", broken);
        }
    }
}
