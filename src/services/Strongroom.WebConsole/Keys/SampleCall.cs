using Strongroom.Crypto;

namespace Strongroom.WebConsole.Keys;

/// <summary>The simplest call of an operation, from which <see cref="Snippets"/> writes code.</summary>
/// <param name="Blobs">The binary parameters, each with its file. Without a file, the value is a short greeting.</param>
/// <param name="Result">The member of the answer that the code prints.</param>
internal sealed record SampleCall(string Operation, (string Name, string Value)[] Texts, (string Name, string? File)[] Blobs, string Result)
{
    public bool HasBinaryResult => !Result.EndsWith("Valid", StringComparison.Ordinal);

    public static SampleCall Of(string operation, string key, string spec)
    {
        return operation switch
        {
            "Encrypt" => new(operation, TextsFor("Encryption", KmsKeySpec.EncryptDecrypt), [("Plaintext", null)], "CiphertextBlob"),
            "GenerateDataKey" => new(operation, [("KeyId", key), ("KeySpec", "AES_256")], [], "CiphertextBlob"),
            "Decrypt" => new(operation, TextsFor("Encryption", KmsKeySpec.EncryptDecrypt), [("CiphertextBlob", "ciphertext.bin")], "Plaintext"),
            "Sign" => new(operation, TextsFor("Signing", KmsKeySpec.SignVerify), [("Message", null)], "Signature"),
            "Verify" => new(operation, TextsFor("Signing", KmsKeySpec.SignVerify), [("Message", null), ("Signature", "signature.bin")], "SignatureValid"),
            "GenerateMac" => new(operation, TextsFor("Mac", KmsKeySpec.GenerateVerifyMac), [("Message", null)], "Mac"),
            "VerifyMac" => new(operation, TextsFor("Mac", KmsKeySpec.GenerateVerifyMac), [("Message", null), ("Mac", "mac.bin")], "MacValid"),
            "DeriveSharedSecret" => new(operation, TextsFor("KeyAgreement", KmsKeySpec.KeyAgreement), [("PublicKey", "peer.der")], "SharedSecret"),

            // AWS's SDKs lack Encapsulate and Decapsulate.
            _ => new("GetPublicKey", [("KeyId", key)], [], "PublicKey"),
        };

        (string, string)[] TextsFor(string kind, string usage) =>
            spec == KmsKeySpec.Symmetric ? [("KeyId", key)] : [("KeyId", key), (kind + "Algorithm", Algorithm(usage))];

        string Algorithm(string usage) => KmsKeySpec.Find(spec)!.AlgorithmsFor(usage).First(name => !name.EndsWith("SHA_1", StringComparison.Ordinal));
    }
}
