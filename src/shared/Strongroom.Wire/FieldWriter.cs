using System.Formats.Cbor;

namespace Strongroom.Wire;

/// <summary>Tells the generated writers, at any depth, which added fields the other side can read.</summary>
internal sealed class FieldWriter(int capacity) : CborWriter(CborConformanceMode.Canonical, initialCapacity: capacity)
{
    public ulong Version { get; set; } = ProtocolLimits.Versions[0];

    public static ulong VersionOf(CborWriter writer) => writer is FieldWriter fields ? fields.Version : ProtocolLimits.Versions[0];
}
