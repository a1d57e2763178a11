using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Objects;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Converts attributes and mechanisms between the protocol and the module.</summary>
internal static class Templates
{
    public static RawAttribute[] FromWire(WireAttribute[] template) =>
        Array.ConvertAll(template, attribute => new RawAttribute(
            (AttributeType)attribute.Type,
            attribute.Value ?? default,
            attribute.Nested is { } nested ? FromWire(nested) : null
        ));

    public static WireAttribute[] ToWire(RawAttribute[] template) =>
        Array.ConvertAll(template, attribute => new WireAttribute(
            (ulong)attribute.Type,
            attribute.Nested is null ? attribute.Value : (ReadOnlyMemory<byte>?)null,
            attribute.Nested is { } nested ? ToWire(nested) : null
        ));

    public static WireAttributeResult[] ToWire(AttributeReading[] readings) =>
        Array.ConvertAll(readings, reading => new WireAttributeResult(
            (ulong)reading.Type,
            (ulong)reading.Rv,
            reading.Nested is null ? reading.Value : null,
            reading.Nested is { } nested ? ToWire(nested) : null
        ));

    public static MechanismCall FromWire(in WireMechanism mechanism) =>
        new(
            mechanism.Number,
            (ParameterShape)Math.Min(mechanism.Shape, int.MaxValue),
            mechanism.Iv,
            mechanism.Aad,
            mechanism.Bits,
            mechanism.Hash,
            mechanism.Mgf,
            mechanism.Length,
            mechanism.Parts is null
                ? null
                : Array.ConvertAll(mechanism.Parts, p => new DerivationPart(p.Kind, p.Value, p.LittleEndian, p.WidthInBits, p.Method))
        );
}
