namespace Strongroom.Kms.ImportAndRotation;

/// <summary>The token that a client returns with its key material: the algorithm that wraps the material (1 byte), and the HSMs' own token.</summary>
internal static class ImportToken
{
    // A token's first byte is an index of this list. The value 0 is not used.
    private static readonly string[] Algorithms = ["", "RSAES_OAEP_SHA_1", "RSAES_OAEP_SHA_256", "RSA_AES_KEY_WRAP_SHA_1", "RSA_AES_KEY_WRAP_SHA_256"];

    public static byte[] Write(string algorithm, ReadOnlyMemory<byte> sealedKey) => [(byte)Array.IndexOf(Algorithms, algorithm), .. sealedKey.Span];

    public static (string Algorithm, ReadOnlyMemory<byte> SealedKey) Read(byte[] token) =>
        token.Length > 1 && token[0] > 0 && token[0] < Algorithms.Length
            ? (Algorithms[token[0]], token.AsMemory(1))
            : throw new AwsException("InvalidImportTokenException", message: "");

    public static bool Supports(string algorithm) => Array.IndexOf(Algorithms, algorithm) > 0;
}
