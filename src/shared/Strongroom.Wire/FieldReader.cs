using System.Formats.Cbor;

namespace Strongroom.Wire;

/// <summary>Tells the generated readers, at any depth, which added fields they accept.</summary>
internal sealed class FieldReader(CborConformanceMode mode) : CborReader(ReadOnlyMemory<byte>.Empty, mode)
{
    /// <summary>A reply may have any added fields.</summary>
    public bool IsReply { get; set; }

    /// <summary>A request may have only the fields of this version of the protocol.</summary>
    public ulong Version { get; set; } = ProtocolLimits.Versions[0];

    public static bool IsInReply(CborReader reader) => reader is FieldReader { IsReply: true };

    public static bool Accepts(CborReader reader, ulong since) => reader is FieldReader fields && (fields.IsReply || fields.Version >= since);
}
