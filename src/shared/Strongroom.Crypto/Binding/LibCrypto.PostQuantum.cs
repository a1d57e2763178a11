namespace Strongroom.Crypto.Binding;

// Functions for ML-DSA and ML-KEM. libcrypto 3.0 lacks some of them, which does no harm: a function is bound at its first call.
internal static unsafe partial class LibCrypto
{
    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint EVP_SIGNATURE_fetch(nint context, string name, string? properties);

    [LibraryImport(Library)]
    public static partial void EVP_SIGNATURE_free(nint algorithm);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_sign_message_init(nint context, nint algorithm, OsslParam* parameters);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_verify_message_init(nint context, nint algorithm, OsslParam* parameters);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_encapsulate_init(nint context, OsslParam* parameters);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_encapsulate(nint context, byte* ciphertext, nuint* ciphertextLength, byte* secret, nuint* secretLength);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_decapsulate_init(nint context, OsslParam* parameters);

    [LibraryImport(Library)]
    public static partial int EVP_PKEY_decapsulate(nint context, byte* secret, nuint* secretLength, byte* ciphertext, nuint ciphertextLength);
}
