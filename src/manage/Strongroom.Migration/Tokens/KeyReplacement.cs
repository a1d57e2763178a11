using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Generates a new key with the names, size and uses of a key that can't leave its token.</summary>
internal static class KeyReplacement
{
    /// <summary>Returns what the owner must do before the old token can be retired.</summary>
    public static string DescribeNextSteps(ObjectAttributes key)
    {
        var protectsData = key.IsTrue(Decrypt) || key.IsTrue(Unwrap) || key.IsTrue(Derive) || key.IsTrue(Decapsulate);
        var computesMacs = key.Class == Ck.Class.SecretKey && (key.IsTrue(Sign) || key.IsTrue(Verify));
        string?[] steps =
        [
            protectsData ? "re-encrypt its data" : null,
            key.Class == Ck.Class.PrivateKey ? "certify or distribute the new public key" : null,
            computesMacs ? "compute its MACs again" : null,
        ];
        return string.Join(", ", steps.OfType<string>());
    }

    public static bool IsPossible(ObjectAttributes key) => GeneratorOf(key.KeyType) is not null && !KeyLimits.HasUnsupportedCurve(key);

    /// <summary>Returns the handle of the secret or private key.</summary>
    public static ulong Generate(TokenObject old, Pkcs11Token target)
    {
        var key = old.Attributes;
        var template = old.TemplateForCopy();
        var generator = GeneratorOf(key.KeyType)!.Value;
        if (key.Class == Ck.Class.SecretKey)
        {
            var hasFixedLength = key.KeyType == Ck.KeyType.Des3;
            return target.Generate(generator, hasFixedLength ? template : template.CopyFrom(key, ValueLength));
        }

        var publicKey = PublicHalf.Template(key).CopyFrom(key, EcParameters);
        if (key.KeyType == Ck.KeyType.Rsa)
        {
            publicKey.Set(ModulusBits, (ulong)KeyLimits.SupportedBits(key)).Set(PublicExponent, [1, 0, 1]);
        }

        return target.GeneratePair(generator, publicKey, template).Private;
    }

    private static Ck.Mechanism? GeneratorOf(Ck.KeyType type) =>
        type switch
        {
            Ck.KeyType.Rsa => Ck.Mechanism.RsaKeyPairGen,
            Ck.KeyType.Ec => Ck.Mechanism.EcKeyPairGen,
            Ck.KeyType.Edwards => Ck.Mechanism.EdwardsKeyPairGen,
            Ck.KeyType.Montgomery => Ck.Mechanism.MontgomeryKeyPairGen,
            Ck.KeyType.Aes => Ck.Mechanism.AesKeyGen,
            Ck.KeyType.Des3 => Ck.Mechanism.Des3KeyGen,
            _ when type == Ck.KeyType.Generic || Ck.IsHmac(type) => Ck.Mechanism.GenericKeyGen,
            _ => null,
        };
}
