using System.Buffers;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>A key with its true value, which the search reads from the module's memory. The person has only the handle.</summary>
/// <param name="Item">The object at its creation.</param>
/// <param name="Secret">The value or private exponent. For a public key, that of its private half.</param>
internal sealed record Specimen(HsmObject Item, int Bits, byte[] Secret)
{
    public ObjectHandle Handle => Item.Handle;

    public override string ToString() => $"{Item.KeyType} {Item.Class} {Handle.Value & 0xffff:x4}";

    public static byte[] SecretOf(KeyMaterial key)
    {
        var output = new ArrayBufferWriter<byte>();
        return key.Read(key.Type == KeyType.Rsa ? AttributeType.PrivateExponent : AttributeType.Value, output).IsOk ? output.WrittenSpan.ToArray() : [];
    }
}
