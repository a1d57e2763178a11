using Strongroom.CloudHsmCli.Attributes;
using Strongroom.CloudHsmCli.Crypto;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>A method to wrap keys. Each is a subcommand of `key wrap` and of `key unwrap`.</summary>
/// <param name="IvIsApart">Whether the IV has its own field in the answer. The HSM returns it before the wrapped key.</param>
/// <param name="Separator">The character between the words in the names of the answer's fields. It differs between AWS's own commands.</param>
internal sealed record WrapMethod(
    string Name,
    string Description,
    Option[] Options,
    Func<Call, WireMechanism> Mechanism,
    bool IvIsApart = false,
    char Separator = '_'
)
{
    private const int IvSize = 12; // SP 800-38D, section 8.2.2

    private static readonly Option<ulong> TagBits = CommonOptions.Required<ulong>("--tag-length-bits", "length of the tag in bits", "N");
    private static readonly Option<string?> Aad = new("--aad") { Description = "associated data, hexadecimal", HelpName = "HEX" };
    private static readonly Option<string> Iv = CommonOptions.Required<string>("--iv", "the IV that wrapping returned, hexadecimal", "HEX");

    public static IReadOnlyList<WrapMethod> All { get; } =
    [
        new("aes-gcm", "AES-GCM; the IV is returned beside the wrapped key", [TagBits, Aad], ReadGcmMechanism, IvIsApart: true),
        new("cloudhsm-aes-gcm", "AES-GCM; the IV is prepended to the wrapped key", [TagBits, Aad], ReadGcmMechanism),
        new("aes-no-pad", "AES key wrap (RFC 3394)", [], _ => Mechanisms.Plain(Ckm.AesKeyWrap)),
        new("aes-pkcs5-pad", "AES key wrap of a key that is padded to a multiple of 8 bytes", [], _ => Mechanisms.Plain(Ckm.CloudhsmAesKeyWrapPkcs5Pad)),
        new("aes-zero-pad", "AES key wrap with padding (RFC 5649)", [], _ => Mechanisms.Plain(Ckm.AesKeyWrapKwp)),
        new("rsa-pkcs", "RSAES-PKCS1-v1_5, outside FIPS mode", [], _ => Mechanisms.Plain(Ckm.RsaPkcs)),
        new("rsa-oaep", "RSAES-OAEP", [HashFunction.Option, HashFunction.MgfOption], call => ReadOaepMechanism(call, Mechanisms.Oaep)),
        new(
            "rsa-aes",
            "RSAES-OAEP wraps an AES key, which wraps the key; for keys of any length",
            [HashFunction.Option, HashFunction.MgfOption],
            call => ReadOaepMechanism(call, Mechanisms.RsaAes),
            Separator: '-'
        ),
    ];

    public Option[] UnwrapOptions => IvIsApart ? [.. Options, Iv] : Options;

    /// <summary>Returns the bytes that the HSM must unwrap.</summary>
    public byte[] PrependIv(Call call, byte[] wrapped) => IvIsApart ? [.. AttributeValue.ParseHex("--iv", call.Need(Iv)), .. wrapped] : wrapped;

    /// <summary>Splits the HSM's result into the IV, if it has its own field, and the wrapped key.</summary>
    public (byte[]? Iv, byte[] Wrapped) SplitOffIv(byte[] wrapped) => IvIsApart ? (wrapped[..IvSize], wrapped[IvSize..]) : (null, wrapped);

    private static WireMechanism ReadGcmMechanism(Call call) =>
        Mechanisms.Gcm(call.Get(Aad) is { } aad ? AttributeValue.ParseHex("--aad", aad) : null, call.Need(TagBits));

    private static WireMechanism ReadOaepMechanism(Call call, Func<ulong, ulong, WireMechanism> createMechanism)
    {
        var hash = HashFunction.Named(call.Need(HashFunction.Option));
        var mgfHash = HashFunction.OfMgf(call.Need(HashFunction.MgfOption));
        return createMechanism(hash.Mechanism, mgfHash.Mgf);
    }
}
