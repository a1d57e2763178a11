using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.Kms.Tests.CryptoOperations;

/// <summary>Every asymmetric and HMAC key performs its operations. .NET's own cryptography confirms the results where it has the algorithm.</summary>
[SystemTest(Needs.Computing)]
public sealed class AlgorithmTests(KmsWorld world)
{
    private static readonly byte[] Message = "a message"u8.ToArray();

    [Theory]
    [InlineData("RSA_2048", "RSASSA_PKCS1_V1_5_SHA_256")]
    [InlineData("RSA_2048", "RSASSA_PKCS1_V1_5_SHA_384")]
    [InlineData("RSA_2048", "RSASSA_PKCS1_V1_5_SHA_512")]
    [InlineData("RSA_2048", "RSASSA_PSS_SHA_256")]
    [InlineData("RSA_2048", "RSASSA_PSS_SHA_384")]
    [InlineData("RSA_2048", "RSASSA_PSS_SHA_512")]
    [InlineData("ECC_NIST_P256", "ECDSA_SHA_256")]
    [InlineData("ECC_NIST_P384", "ECDSA_SHA_384")]
    [InlineData("ECC_NIST_P521", "ECDSA_SHA_512")]
    [InlineData("ECC_SECG_P256K1", "ECDSA_SHA_256")]
    public async Task Signatures_of_messages_and_digests_verify_outside_the_KMS(string spec, string algorithm)
    {
        var key = await world.KeyAsync(spec, "SIGN_VERIFY");
        var hash = new HashAlgorithmName("SHA" + algorithm[^3..]);
        var publicKey = (await world.CallAsync("GetPublicKey", new JsonObject { ["KeyId"] = key })).Ok.Blob("PublicKey")!;
        foreach (var (type, sent) in ((string, byte[])[])[("RAW", Message), ("DIGEST", CryptographicOperations.HashData(hash, Message))])
        {
            var request = new JsonObject
            {
                ["KeyId"] = key,
                ["Message"] = Convert.ToBase64String(sent),
                ["MessageType"] = type,
                ["SigningAlgorithm"] = algorithm,
            };
            var signature = (await world.CallAsync("Sign", request)).Ok.Blob("Signature")!;
            Assert.True(Verify(publicKey, algorithm, hash, signature));

            request["Signature"] = Convert.ToBase64String(signature);
            Assert.True((await world.CallAsync("Verify", request.DeepClone().AsObject())).Ok["SignatureValid"]!.GetValue<bool>());
            signature[^1] ^= 1;
            request["Signature"] = Convert.ToBase64String(signature);
            Assert.Equal("KMSInvalidSignatureException", (await world.CallAsync("Verify", request)).Result);
        }
    }

    [Theory]
    [InlineData("ECC_NIST_EDWARDS25519", "ED25519_SHA_512", "RAW", 9)]
    [InlineData("ECC_NIST_EDWARDS25519", "ED25519_PH_SHA_512", "DIGEST", 64)]
    [InlineData("ML_DSA_44", "ML_DSA_SHAKE_256", "RAW", 9)]
    [InlineData("ML_DSA_65", "ML_DSA_SHAKE_256", "EXTERNAL_MU", 64)]
    public async Task Signatures_of_newer_algorithms_verify_unless_changed(string spec, string algorithm, string type, int length)
    {
        var request = new JsonObject
        {
            ["KeyId"] = await world.KeyAsync(spec, "SIGN_VERIFY"),
            ["Message"] = Convert.ToBase64String(new byte[length]),
            ["MessageType"] = type,
            ["SigningAlgorithm"] = algorithm,
        };
        request["Signature"] = (await world.CallAsync("Sign", request)).Ok["Signature"]!.DeepClone();
        Assert.Equal("OK", (await world.CallAsync("Verify", request)).Result);
        request["Message"] = Convert.ToBase64String([1, .. new byte[length - 1]]);
        Assert.Equal("KMSInvalidSignatureException", (await world.CallAsync("Verify", request)).Result);
    }

    [Theory]
    [InlineData("HMAC_224", "HMAC_SHA_224", 28)]
    [InlineData("HMAC_256", "HMAC_SHA_256", 32)]
    [InlineData("HMAC_384", "HMAC_SHA_384", 48)]
    [InlineData("HMAC_512", "HMAC_SHA_512", 64)]
    public async Task MACs_verify_unless_changed(string spec, string algorithm, int length)
    {
        var request = new JsonObject
        {
            ["KeyId"] = await world.KeyAsync(spec, "GENERATE_VERIFY_MAC"),
            ["Message"] = Convert.ToBase64String(Message),
            ["MacAlgorithm"] = algorithm,
        };
        var mac = (await world.CallAsync("GenerateMac", request)).Ok.Blob("Mac")!;
        Assert.Equal(length, mac.Length);
        request["Mac"] = Convert.ToBase64String(mac);
        Assert.Equal("OK", (await world.CallAsync("VerifyMac", request.DeepClone().AsObject())).Result);
        mac[0] ^= 1;
        request["Mac"] = Convert.ToBase64String(mac);
        Assert.Equal("KMSInvalidMacException", (await world.CallAsync("VerifyMac", request)).Result);
        Assert.False(
            (await world.CallAsync("GetKeyRotationStatus", new JsonObject { ["KeyId"] = request["KeyId"]!.DeepClone() })).Ok[
                "KeyRotationEnabled"
            ]!.GetValue<bool>()
        );
    }

    [Theory]
    [InlineData("RSAES_OAEP_SHA_1")]
    [InlineData("RSAES_OAEP_SHA_256")]
    public async Task RSA_key_decrypts_data_that_was_encrypted_outside_the_KMS(string algorithm)
    {
        var key = await world.KeyAsync("RSA_2048", "ENCRYPT_DECRYPT");
        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo((await world.CallAsync("GetPublicKey", new JsonObject { ["KeyId"] = key })).Ok.Blob("PublicKey")!, out _);
        var outside = rsa.Encrypt(
            Message,
            algorithm.EndsWith("_1", StringComparison.Ordinal) ? RSAEncryptionPadding.OaepSHA1 : RSAEncryptionPadding.OaepSHA256
        );
        var inside = (
            await world.CallAsync(
                "Encrypt",
                new JsonObject
                {
                    ["KeyId"] = key,
                    ["Plaintext"] = Convert.ToBase64String(Message),
                    ["EncryptionAlgorithm"] = algorithm,
                }
            )
        ).Ok.Blob("CiphertextBlob")!;
        foreach (var blob in (byte[][])[outside, inside])
        {
            Assert.Equal(
                Message,
                (
                    await world.CallAsync(
                        "Decrypt",
                        new JsonObject
                        {
                            ["KeyId"] = key,
                            ["CiphertextBlob"] = Convert.ToBase64String(blob),
                            ["EncryptionAlgorithm"] = algorithm,
                        }
                    )
                ).Ok.Blob("Plaintext")
            );
        }
    }

    [Theory]
    [InlineData("ECC_NIST_P256")]
    [InlineData("ECC_NIST_P384")]
    [InlineData("ECC_NIST_P521")]
    public async Task Both_sides_of_a_key_agreement_have_the_same_secret(string spec)
    {
        var key = await world.KeyAsync(spec, "KEY_AGREEMENT");
        using var theirs = ECDiffieHellman.Create(
            spec switch
            {
                "ECC_NIST_P256" => ECCurve.NamedCurves.nistP256,
                "ECC_NIST_P384" => ECCurve.NamedCurves.nistP384,
                _ => ECCurve.NamedCurves.nistP521,
            }
        );
        using var ours = ECDiffieHellman.Create();
        ours.ImportSubjectPublicKeyInfo((await world.CallAsync("GetPublicKey", new JsonObject { ["KeyId"] = key })).Ok.Blob("PublicKey")!, out _);
        var request = new JsonObject
        {
            ["KeyId"] = key,
            ["KeyAgreementAlgorithm"] = "ECDH",
            ["PublicKey"] = Convert.ToBase64String(theirs.ExportSubjectPublicKeyInfo()),
        };
        Assert.Equal(theirs.DeriveRawSecretAgreement(ours.PublicKey), (await world.CallAsync("DeriveSharedSecret", request)).Ok.Blob("SharedSecret"));
    }

    [Theory]
    [InlineData("ML_KEM_512", 768)]
    [InlineData("ML_KEM_768", 1088)]
    [InlineData("ML_KEM_1024", 1568)]
    public async Task Decapsulation_returns_the_encapsulated_secret(string spec, int length)
    {
        var request = new JsonObject { ["KeyId"] = await world.KeyAsync(spec, "ENCAPSULATE_DECAPSULATE"), ["EncapsulationAlgorithm"] = "ML_KEM" };
        var made = (await world.CallAsync("Encapsulate", request)).Ok;
        Assert.Equal(length, made.Blob("SharedSecretCiphertextBlob")!.Length);
        request["SharedSecretCiphertextBlob"] = made["SharedSecretCiphertextBlob"]!.DeepClone();
        Assert.Equal(made["SharedSecret"]!.GetValue<string>(), (await world.CallAsync("Decapsulate", request)).Ok["SharedSecret"]!.GetValue<string>());
        request["SharedSecretCiphertextBlob"] = Convert.ToBase64String(new byte[length - 1]);
        Assert.Equal("InvalidCiphertextException", (await world.CallAsync("Decapsulate", request)).Result);
    }

    [Theory]
    [InlineData("RSA_2048")]
    [InlineData("ECC_NIST_P256")]
    [InlineData("ECC_SECG_P256K1")]
    [InlineData("ECC_NIST_EDWARDS25519")]
    [InlineData("ML_KEM_768")]
    public async Task Data_key_pair_is_recovered_from_its_ciphertext(string spec)
    {
        var made = (await world.CallAsync("GenerateDataKeyPair", new JsonObject { ["KeyId"] = await world.KeyAsync(), ["KeyPairSpec"] = spec })).Ok;
        Assert.Equal(
            made["PrivateKeyPlaintext"]!.GetValue<string>(),
            (await world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = made["PrivateKeyCiphertextBlob"]!.DeepClone() })).Ok[
                "Plaintext"
            ]!.GetValue<string>()
        );
        if (spec is "RSA_2048")
        {
            using var pair = RSA.Create();
            pair.ImportPkcs8PrivateKey(made.Blob("PrivateKeyPlaintext"), out _);
            Assert.Equal(made.Blob("PublicKey"), pair.ExportSubjectPublicKeyInfo());
        }
    }

    private static bool Verify(byte[] publicKey, string algorithm, HashAlgorithmName hash, byte[] signature)
    {
        if (algorithm.StartsWith("ECDSA", StringComparison.Ordinal))
        {
            using var ec = ECDsa.Create();
            ec.ImportSubjectPublicKeyInfo(publicKey, out _);
            return ec.VerifyData(Message, signature, hash, DSASignatureFormat.Rfc3279DerSequence);
        }

        using var rsa = RSA.Create();
        rsa.ImportSubjectPublicKeyInfo(publicKey, out _);
        return rsa.VerifyData(
            Message,
            signature,
            hash,
            algorithm.Contains("PSS", StringComparison.Ordinal) ? RSASignaturePadding.Pss : RSASignaturePadding.Pkcs1
        );
    }
}
