using Strongroom.Crypto;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsKeys.Ciphertexts;
using Strongroom.Hsm.Objects;

namespace Strongroom.Hsm.Tests.KmsKeys;

/// <summary>
/// The format of KMS ciphertexts, which no release may change. The vectors are those in docs/reference/kms-formats.md, created with Python's package
/// cryptography.
/// </summary>
public sealed class KmsCiphertextTests
{
    private static readonly byte[] Material = [.. Enumerable.Repeat((byte)0xAA, KeyToken.MaterialIdSize)];

    [Theory]
    [InlineData(
        "12345678-90ab-4cde-8f01-234567890abc",
        "",
        "68656c6c6f",
        "01001234567890ab4cde8f01234567890abcaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f6465666768696a6b6c6d6e6f61d001c3c9315deb7f41f888751d81835dce960eca"
    )]
    [InlineData(
        "mrk-1234567890abcdef1234567890abcdef",
        "00020001610002c3bc000162000132",
        "",
        "01011234567890abcdef1234567890abcdefaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f6465666768696a6b6c6d6e6fa76cdcb8adff4cce5db64c510a2aa85e"
    )]
    public void Published_ciphertexts_can_be_decrypted(string id, string context, string plaintext, string ciphertext)
    {
        Assert.True(KmsKeyId.TryParse(id, out KmsKeyId? key));
        using var material = new SecretKey(KeyType.Aes, SecretBuffer.CopyOf([.. Enumerable.Range(0, 32).Select(number => (byte)number)]));
        var token = new KeyToken(key, KeySpec.Find("SYMMETRIC_DEFAULT")!, KeySpec.EncryptDecrypt, Material, material);
        using SecretBuffer? opened = KmsCiphertext.Open(token, Convert.FromHexString(context), Convert.FromHexString(ciphertext));
        Assert.Equal(Convert.FromHexString(plaintext), opened!.Span.ToArray());
        Assert.Null(KmsCiphertext.Open(token, [0], Convert.FromHexString(ciphertext)));

        byte[] made = KmsCiphertext.Seal(token, [1], Convert.FromHexString(plaintext));
        Assert.Equal(ciphertext.Length / 2, made.Length);
        using SecretBuffer? again = KmsCiphertext.Open(token, [1], made);
        Assert.Equal(Convert.FromHexString(plaintext), again!.Span.ToArray());
    }

    [Theory]
    [InlineData("12345678-90AB-4cde-8f01-234567890abc")]
    [InlineData("1234567890ab4cde8f01234567890abc")]
    [InlineData("mrk-1234567890abcdef1234567890abcde")]
    [InlineData("")]
    public void Only_key_ids_in_the_form_of_AWS_are_accepted(string id) => Assert.False(KmsKeyId.TryParse(id, out _));
}
