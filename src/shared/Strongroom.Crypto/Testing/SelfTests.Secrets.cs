namespace Strongroom.Crypto;

// Tests of asymmetric decryption, key agreement, ML-DSA and ML-KEM.
public static partial class SelfTests
{
    private static byte[] OaepDecrypted()
    {
        var output = new byte[256];
        using var key = EvpKey.FromPkcs8(Convert.FromHexString(RsaPrivateKey));
        var scheme = RsaEncryption.Oaep(DigestAlgorithm.Sha256, DigestAlgorithm.Sha256, label: default);
        return key is not null && key.TryDecrypt(scheme, Convert.FromHexString(OaepCiphertext), output, out var length) ? output[..length] : [];
    }

    private static byte[] EcdhAgreed()
    {
        var scalar = Convert.FromHexString("0612465C89A023AB17855B0A6BCEBFD3FEBB53AEF84138647B5352E02C10C346");
        Array.Reverse(scalar); // EvpKey takes little-endian numbers.
        const string Point =
            "04B59CC7671DD6A6B836E2CD9396EF5618B2FF3E8192DD7C9D36C27CB56FF916614826D9DBD5AE64CDD8575068BBC9E63F231EA57ED03248844C09331B95392053";
        const string PeerPoint =
            "0462D5BD3372AF75FE85A040715D0F502428E07046868B0BFDFA61D731AFE44F26AC333A93A9E70A81CD5A95B5BF8D13990EB741C8C38872B4A07D275A014E30CF";
        using var key = EvpKey.OpenEcPrivate(EcCurve.P256, scalar, Convert.FromHexString(Point));
        using var peer = EvpKey.OpenEcPublic(EcCurve.P256, Convert.FromHexString(PeerPoint));
        using var secret = key.Agree(peer);
        return secret is null ? [] : secret.Span.ToArray();
    }

    private static byte[] MlDsaSigned()
    {
        var seed = new byte[32];
        Array.Fill(seed, (byte)0x2A);
        var signature = MlDsa.Sign(MlDsaParameterSet.MlDsa44, seed, context: [], deterministic: true, "Hello world"u8);
        return Hash(DigestAlgorithm.Sha256, signature);
    }

    private static byte[] MlKemDecapsulated()
    {
        var seed = Convert.FromHexString(
            "7C9935A0B07694AA0C6D10E4DB6B1ADD2FD81A25CCB148032DCD739936737F2D8626ED79D451140800E03B59B956F8210E556067407D13DC90FA9E8B872BFB8F"
        );
        using var secret = MlKem.Decapsulate(MlKemParameterSet.MlKem512, seed, Convert.FromHexString(MlKemCiphertext));
        return secret.Span.ToArray();
    }

    private static byte[] MlKemPairAgreed()
    {
        var set = MlKemParameterSet.MlKem512;
        var seed = new byte[set.SeedSize];
        return EncodeBoolean(PairwiseConsistency.CanDecapsulate(set, seed, set.PublicKeyOf(seed)!));
    }
}
