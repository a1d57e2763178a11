using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>An RSA key pair in the session of the receiving token. Only that token can open what is wrapped under it.</summary>
internal sealed class ImportKeyPair
{
    public const int Bits = 3072;
    private readonly Pkcs11Token _token;
    private readonly ulong _private;

    public ImportKeyPair(Pkcs11Token token)
    {
        _token = token;
        (var publicKey, _private) = token.GeneratePair(
            Ck.Mechanism.RsaKeyPairGen,
            new ObjectAttributes().Set(Token, false).Set(ModulusBits, Bits).Set(PublicExponent, [1, 0, 1]).SetTrue(Wrap),
            new ObjectAttributes().Set(Token, false).Set(Extractable, false).Set(Decrypt, false).SetTrue(Unwrap, Sensitive)
        );
        PublicKey = token.Read(publicKey, Modulus, PublicExponent);
    }

    public ObjectAttributes PublicKey { get; }

    /// <summary>The template of a temporary AES key that can only wrap and unwrap.</summary>
    public static ObjectAttributes TransportTemplate =>
        ObjectAttributes.Of(Ck.Class.SecretKey, Ck.KeyType.Aes).Set(Token, false).Set(Encrypt, false).Set(Decrypt, false).SetTrue(Wrap, Unwrap, Sensitive);

    public static RSA ToRsa(ObjectAttributes key) => RSA.Create(new RSAParameters { Modulus = key[Modulus], Exponent = key[PublicExponent] });

    public ulong UnwrapSecret(Pkcs11Mechanism oaep, ReadOnlySpan<byte> wrapped, ObjectAttributes template) => _token.Unwrap(oaep, _private, wrapped, template);

    public ulong UnwrapTransportKey(Pkcs11Mechanism oaep, ReadOnlySpan<byte> wrapped) => UnwrapSecret(oaep, wrapped, TransportTemplate.Set(Extractable, false));

    /// <summary>Unwraps a key in the format of <see cref="RsaAesWrapping"/>.</summary>
    public ulong Import(ReadOnlySpan<byte> wrapped, ObjectAttributes template)
    {
        var rsaPartLength = Math.Min(Bits / 8, wrapped.Length);
        var transport = UnwrapTransportKey(Pkcs11Mechanism.OaepSha256, wrapped[..rsaPartLength]);
        var key = _token.Unwrap(Ck.Mechanism.AesKeyWrapKwp, transport, wrapped[rsaPartLength..], template);
        _token.Destroy(transport);
        return key;
    }
}
