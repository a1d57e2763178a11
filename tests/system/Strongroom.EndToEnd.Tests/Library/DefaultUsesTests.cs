using Strongroom.EndToEnd.Tests.Machine;
using Strongroom.EndToEnd.Tests.Pkcs11Binding;

namespace Strongroom.EndToEnd.Tests.Library;

/// <summary>Keys whose templates name no use, with and without <c>configure-pkcs11 --enable-default-key-uses</c>.</summary>
[Collection(typeof(SharedDeployment))]
public sealed class DefaultUsesTests(QuickstartDeployment deployment) : IDisposable
{
    private const ulong NotPermitted = 0x68; // CKR_KEY_FUNCTION_NOT_PERMITTED

    private static readonly byte[] P256 = [0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07];
    private static readonly byte[] Data = "0123456789abcdef0123456789abcdef"u8.ToArray();
    private static readonly CkAttribute Session = CkAttribute.Of(Cka.Token, false);
    private static readonly CkAttribute[] NewAes = [CkAttribute.Of(Cka.Class, Ck.SecretKey), CkAttribute.Of(Cka.KeyType, Ck.Aes), Session];

    private static readonly Dictionary<ulong, ulong[]> UsesOfClass = new()
    {
        [Ck.PublicKey] = [Cka.Encrypt, Cka.Verify, 0x10B, Cka.Wrap, Cka.Derive], // CKA_VERIFY_RECOVER
        [Ck.PrivateKey] = [Cka.Decrypt, Cka.Sign, 0x109, Cka.Unwrap, Cka.Derive], // CKA_SIGN_RECOVER
        [Ck.SecretKey] = [Cka.Encrypt, Cka.Decrypt, Cka.Sign, Cka.Verify, Cka.Wrap, Cka.Unwrap, Cka.Derive],
    };

    private readonly Scratch _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void New_keys_have_the_default_uses_of_SoftHSM_when_the_switch_is_on()
    {
        Dictionary<string, string> theirs,
            ours;
        using (var softHsm = Token.Of(SoftHsmToken.Module, SoftHsmToken.Pin, "SOFTHSM2_CONF", new SoftHsmToken(_scratch).ConfigurationFile))
        {
            theirs = UsesOfNewKeys(softHsm);
        }

        using (var token = WithSwitch())
        {
            ours = UsesOfNewKeys(token);
        }

        Assert.Equal(11, theirs.Count);
        Assert.Equal(theirs, ours);
    }

    [Fact]
    public void Each_kind_of_key_works_when_the_switch_is_on()
    {
        using var token = WithSwitch();
        Assert.Equal([], Attempt(token).Where(use => use.Value != Ck.Ok));
    }

    [Fact]
    public void Use_that_the_template_omits_is_refused_when_the_switch_is_off()
    {
        using var token = Token.Of(deployment);

        // As with CloudHSM, generated secret keys can sign even without the switch.
        Assert.Equal(["AES signs", "generic secret signs"], Attempt(token).Where(use => use.Value != NotPermitted).Select(use => use.Key));
    }

    [Fact]
    public void Template_values_apply_with_and_without_the_switch()
    {
        using var token = WithSwitch();
        var (rv, key) = token.Generate(
            new Mechanism(Ckm.AesKeyGen),
            CkAttribute.Of(Cka.ValueLen, 32UL),
            Session,
            CkAttribute.Of(Cka.Encrypt, false),
            CkAttribute.Of(Cka.Derive, true)
        );
        Assert.Equal((Ck.Ok, "0111111"), (rv, Uses(token, key)));
    }

    private Token WithSwitch() =>
        Token.Of(deployment.Module, deployment.Pin, "STRONGROOM_PKCS11_CONFIG", LibraryConfiguration.Write(_scratch, deployment, "--enable-default-key-uses"));

    // A digit for each use of the key's class: 1 if it is allowed.
    private static string Uses(Token token, ulong key) => string.Concat(UsesOfClass[token.Read(key, Cka.Class)[0]].Select(use => token.Read(key, use)[0]));

    // Makes keys by each function that can make them, of the kinds that SoftHSM 2.6 also supports.
    private static Dictionary<string, string> UsesOfNewKeys(Token token)
    {
        var uses = new Dictionary<string, string>();
        void Note(string how, (ulong Rv, ulong Handle) made) => uses[how] = made.Rv == Ck.Ok ? Uses(token, made.Handle) : $"0x{made.Rv:X}";

        var rsa = Pair(token, 0x0, CkAttribute.Of(0x121, 2048UL));
        Note("RSA public, generated", (Ck.Ok, rsa.Public));
        Note("RSA private, generated", (Ck.Ok, rsa.Private));
        var ec = Pair(token, Ckm.EcKeyPairGen, CkAttribute.Of(Cka.EcParams, P256), CkAttribute.Of(Cka.Derive, true));
        Note("EC public, generated", (Ck.Ok, ec.Public));
        Note("EC private, generated with CKA_DERIVE", (Ck.Ok, ec.Private));
        var point = token.Read(ec.Public, Cka.EcPoint);
        Note(
            "EC public, created",
            token.Create(
                CkAttribute.Of(Cka.Class, Ck.PublicKey),
                CkAttribute.Of(Cka.KeyType, Ck.Ec),
                Session,
                CkAttribute.Of(Cka.EcParams, P256),
                CkAttribute.Of(Cka.EcPoint, point)
            )
        );

        var aes = token.Generate(
            new Mechanism(Ckm.AesKeyGen),
            CkAttribute.Of(Cka.ValueLen, 32UL),
            Session,
            CkAttribute.Of(Cka.Extractable, true),
            CkAttribute.Of(Cka.Wrap, true),
            CkAttribute.Of(Cka.Unwrap, true)
        );
        Note("AES, generated", aes);
        Note("DES3, generated", token.Generate(new Mechanism(0x131), Session));
        Note("generic secret, generated", token.Generate(new Mechanism(0x350), CkAttribute.Of(Cka.ValueLen, 32UL), Session));
        Note("AES, created", token.Create([.. NewAes, CkAttribute.Of(Cka.Value, Data)]));
        Note(
            "AES, unwrapped",
            token.Unwrap(new Mechanism(Ckm.AesKeyWrap), aes.Handle, token.Wrap(new Mechanism(Ckm.AesKeyWrap), aes.Handle, aes.Handle).Wrapped, NewAes)
        );
        Note("AES, derived", token.Derive(Mechanism.Ecdh(point[2..]), ec.Private, [.. NewAes, CkAttribute.Of(Cka.ValueLen, 32UL)]));
        return uses;
    }

    // Tries every use of keys except derivation. Returns the code with which each ended.
    private static Dictionary<string, ulong> Attempt(Token token)
    {
        var (rsa, ec) = (Pair(token, 0x0, CkAttribute.Of(0x121, 2048UL)), Pair(token, Ckm.EcKeyPairGen, CkAttribute.Of(Cka.EcParams, P256)));
        var ed25519 = Pair(token, 0x1055, CkAttribute.Of(Cka.EcParams, [0x06, 0x03, 0x2B, 0x65, 0x70]));
        var mlDsa = Pair(token, 0x1C, CkAttribute.Of(Cka.ParameterSet, 1UL));
        var mlKem = Pair(token, Ckm.MlKemKeyPairGen, CkAttribute.Of(Cka.ParameterSet, 1UL));
        var aes = Secret(token, Ckm.AesKeyGen, CkAttribute.Of(Cka.ValueLen, 32UL));
        var (des3, generic) = (Secret(token, 0x131), Secret(token, 0x350, CkAttribute.Of(Cka.ValueLen, 32UL)));
        var (cbc, oaep) = (Mechanism.WithIv(Ckm.AesCbcPad, new byte[16]), Mechanism.Oaep("SHA-256", "SHA-256", []));
        return new()
        {
            ["RSA signs"] = Sign(new Mechanism(0x40), rsa),
            ["RSA encrypts"] = Encrypt(oaep, rsa),
            ["RSA wraps"] = Wrap(oaep, rsa),
            ["EC signs"] = Sign(new Mechanism(0x1044), ec),
            ["Ed25519 signs"] = Sign(new Mechanism(Ckm.Eddsa), ed25519),
            ["ML-DSA signs"] = Sign(new Mechanism(Ckm.MlDsa), mlDsa),
            ["ML-KEM encapsulates"] = Encapsulate(),
            ["AES encrypts"] = Encrypt(cbc, aes),
            ["AES signs"] = Sign(new Mechanism(Ckm.AesCmac), aes),
            ["AES wraps"] = Wrap(new Mechanism(Ckm.AesKeyWrap), aes),
            ["DES3 encrypts"] = Encrypt(Mechanism.WithIv(0x133, new byte[8]), des3),
            ["generic secret signs"] = Sign(new Mechanism(0x251), generic),
        };

        ulong Sign(Mechanism mechanism, (ulong Public, ulong Private) pair)
        {
            var (rv, signature) = token.Sign(mechanism, pair.Private, Data);
            return rv == Ck.Ok ? token.Verify(mechanism, pair.Public, Data, signature) : rv;
        }

        ulong Encrypt(Mechanism mechanism, (ulong Public, ulong Private) pair)
        {
            var (rv, ciphertext) = token.Encrypt(mechanism, pair.Public, Data);
            return rv == Ck.Ok ? token.Decrypt(mechanism, pair.Private, ciphertext).Rv : rv;
        }

        ulong Wrap(Mechanism mechanism, (ulong Public, ulong Private) pair)
        {
            var (rv, wrapped) = token.Wrap(mechanism, pair.Public, aes.Public);
            return rv == Ck.Ok ? token.Unwrap(mechanism, pair.Private, wrapped, NewAes).Rv : rv;
        }

        ulong Encapsulate()
        {
            var (rv, _, ciphertext, _) = token.Encapsulate(new Mechanism(Ckm.MlKem), mlKem.Public, 2000, NewAes);
            return rv == Ck.Ok ? token.Decapsulate(new Mechanism(Ckm.MlKem), mlKem.Private, ciphertext, NewAes).Rv : rv;
        }
    }

    private static (ulong Public, ulong Private) Pair(Token token, ulong number, CkAttribute parameter, params CkAttribute[] ofPrivate)
    {
        var (rv, publicKey, privateKey) = token.GeneratePair(new Mechanism(number), [parameter, Session], [Session, .. ofPrivate]);
        Assert.Equal(Ck.Ok, rv);
        return (publicKey, privateKey);
    }

    // Returns a secret key as a pair, with the same key as both halves.
    private static (ulong Public, ulong Private) Secret(Token token, ulong number, params CkAttribute[] parameters)
    {
        var (rv, key) = token.Generate(new Mechanism(number), [Session, .. parameters]);
        Assert.Equal(Ck.Ok, rv);
        return (key, key);
    }
}
