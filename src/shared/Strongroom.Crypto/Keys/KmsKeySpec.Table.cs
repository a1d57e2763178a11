namespace Strongroom.Crypto;

public sealed partial class KmsKeySpec
{
    /// <summary>All supported specs. SM2 is missing, because AWS offers it only in China.</summary>
    public static IReadOnlyList<KmsKeySpec> All => Table.Rows;

    private static class Table
    {
        private static readonly (string, string[]) RsaEncryption = (EncryptDecrypt, ["RSAES_OAEP_SHA_1", "RSAES_OAEP_SHA_256"]);
        private static readonly (string, string[]) RsaSigning = (
            SignVerify,
            [
                "RSASSA_PKCS1_V1_5_SHA_256",
                "RSASSA_PKCS1_V1_5_SHA_384",
                "RSASSA_PKCS1_V1_5_SHA_512",
                "RSASSA_PSS_SHA_256",
                "RSASSA_PSS_SHA_384",
                "RSASSA_PSS_SHA_512",
            ]
        );
        private static readonly (string, string[]) Ecdh = (KeyAgreement, ["ECDH"]);
        private static readonly (string, string[]) MlDsa = (SignVerify, ["ML_DSA_SHAKE_256"]);
        private static readonly (string, string[]) MlKem = (EncapsulateDecapsulate, ["ML_KEM"]);

        public static readonly KmsKeySpec[] Rows =
        [
            new(Symmetric, (EncryptDecrypt, [Symmetric])) { SecretLength = 32 },
            new("HMAC_224", (GenerateVerifyMac, ["HMAC_SHA_224"])) { SecretLength = 28 },
            new("HMAC_256", (GenerateVerifyMac, ["HMAC_SHA_256"])) { SecretLength = 32 },
            new("HMAC_384", (GenerateVerifyMac, ["HMAC_SHA_384"])) { SecretLength = 48 },
            new("HMAC_512", (GenerateVerifyMac, ["HMAC_SHA_512"])) { SecretLength = 64 },
            new("RSA_2048", RsaEncryption, RsaSigning) { RsaBits = 2048 },
            new("RSA_3072", RsaEncryption, RsaSigning) { RsaBits = 3072 },
            new("RSA_4096", RsaEncryption, RsaSigning) { RsaBits = 4096 },
            new("ECC_NIST_P256", (SignVerify, ["ECDSA_SHA_256"]), Ecdh) { Curve = EcCurve.P256 },
            new("ECC_NIST_P384", (SignVerify, ["ECDSA_SHA_384"]), Ecdh) { Curve = EcCurve.P384 },
            new("ECC_NIST_P521", (SignVerify, ["ECDSA_SHA_512"]), Ecdh) { Curve = EcCurve.P521 },
            new("ECC_SECG_P256K1", (SignVerify, ["ECDSA_SHA_256"])) { Curve = EcCurve.Secp256k1 },
            new("ECC_NIST_EDWARDS25519", (SignVerify, ["ED25519_SHA_512", "ED25519_PH_SHA_512"])) { IsEd25519 = true },
            new("ML_DSA_44", MlDsa) { ParameterSet = MlDsaParameterSet.MlDsa44 },
            new("ML_DSA_65", MlDsa) { ParameterSet = MlDsaParameterSet.MlDsa65 },
            new("ML_DSA_87", MlDsa) { ParameterSet = MlDsaParameterSet.MlDsa87 },
            new("ML_KEM_512", MlKem) { ParameterSet = MlKemParameterSet.MlKem512 },
            new("ML_KEM_768", MlKem) { ParameterSet = MlKemParameterSet.MlKem768 },
            new("ML_KEM_1024", MlKem) { ParameterSet = MlKemParameterSet.MlKem1024 },
        ];

        public static readonly Dictionary<string, KmsKeySpec> ByName = Rows.ToDictionary(spec => spec.Name);
    }
}
