using System.Text;
using Strongroom.Hsm.Authorization;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.KmsKeys;

/// <summary>
/// A decrypted key token. The encrypted content is: format 1; length and name of the spec; length and name of the usage; material id (32
/// bytes); the key's <see cref="KeyEncoding"/>.
/// </summary>
/// <param name="Id">The id of the key. The token can only be decrypted with this id.</param>
/// <param name="Usage">The only use that the key allows.</param>
/// <param name="MaterialId">Identifies this key material among all versions of the key.</param>
/// <param name="Key">The key itself. This token holds a reference to it.</param>
internal sealed record KeyToken(KmsKeyId Id, KeySpec Spec, string Usage, ReadOnlyMemory<byte> MaterialId, KeyMaterial Key) : IShared
{
    public const int MaterialIdSize = 32;

    private const byte Format = 1;

    /// <summary>The epoch whose key encrypts the token.</summary>
    public ulong Epoch { get; init; }

    public SecretBuffer Encode()
    {
        using SecretBuffer key = Key.Encode();
        byte[] head =
        [
            Format,
            (byte)Spec.Name.Length,
            .. Encoding.ASCII.GetBytes(Spec.Name),
            (byte)Usage.Length,
            .. Encoding.ASCII.GetBytes(Usage),
            .. MaterialId.Span,
        ];
        using SecretBuffer encoded = SecretBuffer.Allocate(head.Length + key.Length);
        head.CopyTo(encoded.Span);
        key.Span.CopyTo(encoded.Span[head.Length..]);
        return encoded.Move();
    }

    /// <exception cref="FormatException">This version does not know the format.</exception>
    public static KeyToken Decode(KmsKeyId id, ReadOnlySpan<byte> encoded)
    {
        if (encoded[0] != Format)
        {
            throw new FormatException($"This version does not know key tokens of format {encoded[0]}.");
        }

        ReadOnlySpan<byte> rest = encoded[1..];
        string name = ReadText(ref rest);
        string usage = ReadText(ref rest);
        if (KeySpec.Find(name) is not { } spec)
        {
            throw new FormatException($"This version does not know keys of the spec {name}.");
        }

        byte[] materialId = rest[..MaterialIdSize].ToArray();
        return new KeyToken(id, spec, usage, materialId, KeyEncoding.Open(rest[MaterialIdSize..]));
    }

    public bool TryRetain() => Key.TryRetain();

    public void Release() => Key.Release();

    // Without this, the record would print its members.
    public override string ToString() => Id.ToString();

    private static string ReadText(ref ReadOnlySpan<byte> rest)
    {
        int length = rest[0];
        string text = Encoding.ASCII.GetString(rest.Slice(1, length));
        rest = rest[(1 + length)..];
        return text;
    }
}
