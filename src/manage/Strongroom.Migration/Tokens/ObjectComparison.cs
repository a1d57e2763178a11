using System.Formats.Asn1;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Finds out whether objects in two tokens are the same. For keys, both tokens do an operation that the key's attributes allow.</summary>
internal sealed class ObjectComparison(TokenObject original, TokenObject copy, Lazy<TokenChannel> channel)
{
    private readonly byte[] _challenge = Challenge.Create();

    /// <summary>Returns whether the objects are the same, and by which test. Null if the keys allow no test.</summary>
    public (bool IsSame, string By)? Run()
    {
        var attributesDecide = !original.IsSecret || !AreEqual(KeyType) || IsKnownToDiffer(Modulus);
        if (attributesDecide)
        {
            return (AreEqual(KeyType) && AreEqual(Value) && AreEqual(Modulus) && AreEqual(EcPoint), "its value");
        }

        // Compare the lengths first, because HMAC gives the same result for a copy with appended zeros.
        // The length 0 means unknown: SoftHSM reports it for unwrapped keys.
        var hasZeroLength = original.Attributes.Number(ValueLength) == 0 || copy.Attributes.Number(ValueLength) == 0;
        if (IsKnownToDiffer(ValueLength) && !hasZeroLength)
        {
            return (false, "its length");
        }

        foreach (var (by, check) in ListPossibleChecks())
        {
            try
            {
                return (check(), by);
            }
            catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
            {
                // One of the tokens lacks the mechanism, or the key does not allow it. The next check may work.
            }
        }

        return null;
    }

    private IEnumerable<(string By, Func<bool> Check)> ListPossibleChecks()
    {
        var key = original.Attributes;

        // A key with CKA_ALWAYS_AUTHENTICATE would need the PIN again, and would leave its operation open without it.
        bool Allows(Ck.Attribute use) => key.IsTrue(use) && !key.IsTrue(AlwaysAuthenticate);
        (bool Applies, string By, Func<bool> Check)[] checks =
        [
            (key.KeyType == Ck.KeyType.Aes && Allows(Encrypt), "encryption", () => GiveSameEncryption(Ck.Mechanism.AesEcb)),
            (key.KeyType == Ck.KeyType.Aes && Allows(Decrypt), "decryption", () => GiveSameDecryption(Ck.Mechanism.AesEcb)),
            (key.KeyType == Ck.KeyType.Des3 && Allows(Decrypt), "decryption", () => GiveSameDecryption(Ck.Mechanism.Des3Ecb)),
            (key.KeyType == Ck.KeyType.Aes && Allows(Sign), "a MAC", () => GiveSameSignature(Ck.Mechanism.AesCmac)),
            (key.Class == Ck.Class.SecretKey && Allows(Sign), "a MAC", () => GiveSameSignature(Ck.Mechanism.Sha256Hmac)),
            (key.KeyType == Ck.KeyType.Rsa && Allows(Sign), "a signature", () => GiveSameSignature(Ck.Mechanism.Sha256Rsa)),
            (key.KeyType == Ck.KeyType.Rsa && Allows(Decrypt), "decryption", GiveSameRsaDecryption),
            (key.KeyType == Ck.KeyType.Ec && Allows(Sign), "a signature", SignForSamePublicKey),
            (key.KeyType == Ck.KeyType.Ec && Allows(Derive), "key agreement", DeriveSameSecret),
            (key.KeyType == Ck.KeyType.Edwards && Allows(Sign), "a signature", () => GiveSameSignature(Ck.Mechanism.Eddsa)),
            // Private keys are left out, because tokens encode them differently.
            (key.Class == Ck.Class.SecretKey && !TokenChannel.NeedsRsa(key), "wrapping", () => channel.Value.WrapsEqually(original.Handle, copy.Handle)),
            (key[Modulus] is not [] && copy.Attributes[Modulus] is not [], "its public key", () => AreEqual(Modulus)),
            (key[EcPoint] is not [] && copy.Attributes[EcPoint] is not [], "its public key", () => AreEqual(EcPoint)),
        ];
        return checks.Where(check => check.Applies).Select(check => (check.By, check.Check));
    }

    private bool AreEqual(Ck.Attribute name) => original.Attributes[name].SequenceEqual(copy.Attributes[name]);

    private bool IsKnownToDiffer(Ck.Attribute name) => original.Attributes[name] is not [] && copy.Attributes[name] is not [] && !AreEqual(name);

    private bool GiveSameResult(Func<TokenObject, byte[]> operation) => CryptographicOperations.FixedTimeEquals(operation(original), operation(copy));

    private bool GiveSameEncryption(Ck.Mechanism mechanism) => GiveSameResult(key => key.Owner.Encrypt(mechanism, key.Handle, _challenge));

    private bool GiveSameDecryption(Ck.Mechanism mechanism) => GiveSameResult(key => key.Owner.Decrypt(mechanism, key.Handle, _challenge));

    private bool GiveSameSignature(Ck.Mechanism mechanism) => GiveSameResult(key => key.Owner.Sign(mechanism, key.Handle, _challenge));

    private bool GiveSameRsaDecryption()
    {
        using var rsa = ImportKeyPair.ToRsa(original.Attributes);
        var ciphertext = rsa.Encrypt(_challenge, RSAEncryptionPadding.OaepSHA1);
        return GiveSameResult(key => key.Owner.Decrypt(Pkcs11Mechanism.OaepSha1, key.Handle, ciphertext));
    }

    // Strongroom's private keys show their public point. Those of other tokens usually don't.
    private TokenObject ChooseKeyWithPoint() => original.Attributes[EcPoint] is [] ? copy : original;

    private bool SignForSamePublicKey()
    {
        var pointKey = ChooseKeyWithPoint();

        // Cut the hash to the curve's size. FIPS mode refuses a shorter hash, and some tokens refuse a longer one.
        var curveSize = (pointKey.Attributes[EcPoint].Length - 3) / 2; // a header, and then two coordinates
        var hash = SHA512.HashData(_challenge)[..Math.Clamp(curveSize, min: 28, max: 64)];
        var signatures = new[] { original, copy }.Select(key => key.Owner.Sign(Ck.Mechanism.Ecdsa, key.Handle, hash)).ToList();
        var publicKey = pointKey.Owner.Create(
            ObjectAttributes.Of(Ck.Class.PublicKey, Ck.KeyType.Ec).Set(Token, false).CopyFrom(pointKey.Attributes, EcParameters, EcPoint).SetTrue(Verify)
        );
        var isSame = signatures.TrueForAll(signature => pointKey.Owner.Verify(Ck.Mechanism.Ecdsa, publicKey, hash, signature));
        pointKey.Owner.Destroy(publicKey);
        return isSame;
    }

    // Runs ECDH with both keys. The peer is the key's own public point, so no application's secret is revealed.
    private bool DeriveSameSecret()
    {
        var point = AsnDecoder.ReadOctetString(ChooseKeyWithPoint().Attributes[EcPoint], AsnEncodingRules.DER, out _);
        return GiveSameResult(key =>
        {
            var template = ObjectAttributes.Of(Ck.Class.SecretKey, Ck.KeyType.Generic).Set(ValueLength, (ulong)(point.Length / 2));
            template.Set(Token, false).Set(Sensitive, false).SetTrue(Extractable);
            var agreed = key.Owner.Derive(Pkcs11Mechanism.Ecdh(point), key.Handle, template);
            var value = key.Owner.Read(agreed, Value)[Value];
            key.Owner.Destroy(agreed);
            return value is [] ? throw new Pkcs11Exception(Ck.Result.CKR_ATTRIBUTE_SENSITIVE, "The agreed secret is not readable") : value;
        });
    }
}
