using System.Formats.Cbor;
using System.Globalization;
using Strongroom.Store;

namespace Strongroom.Hsm.Objects;

/// <summary>
/// A record that is kept for ten minutes after an object was destroyed or changed. With it, a repeated request gets the same answer and
/// changes nothing: <c>[1, handle, done (Unix ms)]</c> under <c>destroyed/instance/number</c>.
/// After C_SetPIN, the handle is the new generation of the user's credentials.
/// </summary>
internal sealed record DoneRequest(CreationId Request, ObjectHandle Handle, DateTimeOffset Done)
{
    public const string Prefix = "destroyed/";

    private const int Format = 1;

    public string Path => PathOf(Request);

    public static string PathOf(CreationId creationId) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{creationId.Instance}/{creationId.Number.Value:x16}");

    public byte[] Write() => RecordCbor.Write(length: 3, Format, writer =>
        {
            writer.WriteUInt64(Handle.Value);
            writer.WriteInt64(Done.ToUnixTimeMilliseconds());
        });

    /// <exception cref="FormatException">The record has an unknown format.</exception>
    public static DoneRequest Read(string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            string[] pathParts = path.Split('/'); // prefix, instance, creation number
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            if (pathParts.Length != 3 || reader.ReadStartArray() != 3 || reader.ReadInt32() != Format)
            {
                throw new FormatException($"{path} is a completed request in a format that this version does not know.");
            }

            var creationId = new CreationId(
                new InstanceKey(Convert.FromHexString(pathParts[1])),
                new CreationNumber(ulong.Parse(pathParts[2], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture))
            );
            return new DoneRequest(creationId, new ObjectHandle(reader.ReadUInt64()), DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64()));
        }
        catch (Exception broken) when (broken is CborContentException or InvalidOperationException or OverflowException or ArgumentException)
        {
            throw new FormatException($"{path} can't be read as a completed request: {broken.Message}", broken);
        }
    }
}
