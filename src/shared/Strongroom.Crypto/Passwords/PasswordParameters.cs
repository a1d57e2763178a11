using System.Buffers.Binary;

namespace Strongroom.Crypto;

/// <summary>
/// Algorithm, cost and salt of one password. They are stored in front of its hash, so that the cost can be raised later. The encoding has
/// 24 bytes: format (1), algorithm (1: scrypt, RFC 7914; 2: PBKDF2-HMAC-SHA-512, SP 800-132), N or iterations (32 bits, little-endian), r,
/// p, 16 bytes of salt.
/// </summary>
public readonly struct PasswordParameters
{
    /// <summary>Length of the encoding, in bytes.</summary>
    public const int Size = 24;

    internal const int SaltSize = 16;
    private const byte Format = 1;
    private const byte Scrypt = 1;
    private const byte Pbkdf2 = 2;

    private readonly byte[] _encoded;

    private PasswordParameters(byte[] encoded) => _encoded = encoded;

    internal bool IsScrypt => _encoded[1] == Scrypt;

    internal uint Cost => BinaryPrimitives.ReadUInt32LittleEndian(_encoded.AsSpan(2));

    internal uint R => _encoded[6];

    internal uint P => _encoded[7];

    internal ReadOnlySpan<byte> Salt => _encoded.AsSpan(8, SaltSize);

    /// <summary>Set by tests, which log in thousands of times with passwords that protect nothing.</summary>
    internal static bool AreCheap { get; set; }

    public ReadOnlySpan<byte> Encoded => _encoded;

    /// <summary>Returns the present default cost with a new salt.</summary>
    /// <param name="cost">The purpose of the password.</param>
    /// <param name="fips">Whether to use PBKDF2, because scrypt is not approved.</param>
    public static PasswordParameters Draw(PasswordCost cost, bool fips)
    {
        var encoded = new byte[Size];
        encoded[0] = Format;
        encoded[1] = fips ? Pbkdf2 : Scrypt;
        encoded[6] = 8; // scrypt's r
        encoded[7] = 1; // scrypt's p
        var iterationsOrN = (fips, cost) switch
        {
            (true, _) when AreCheap => 1000u,
            (false, _) when AreCheap => 1u << 5,
            (true, PasswordCost.Login) => 210_000u, // the value that OWASP recommends for PBKDF2-HMAC-SHA-512
            (true, PasswordCost.DevelopmentLogin) => 10_000u,
            (true, _) => 1_000_000u,
            (false, PasswordCost.Login) => 1u << 15,
            (false, PasswordCost.DevelopmentLogin) => 1u << 12,
            (false, _) => 1u << 17,
        };
        BinaryPrimitives.WriteUInt32LittleEndian(encoded.AsSpan(2), iterationsOrN);
        RandomSource.Fill(encoded.AsSpan(8)); // the salt
        return new PasswordParameters(encoded);
    }

    /// <summary>Reads an encoding made by <see cref="Encoded"/>, and checks the limits for time and memory.</summary>
    /// <exception cref="CryptoException">The bytes are not such an encoding, or need more than 256 MiB or ten million
    /// iterations.</exception>
    public static PasswordParameters Parse(ReadOnlySpan<byte> encoded)
    {
        if (encoded.Length != Size || encoded[0] != Format || encoded[1] is not (Scrypt or Pbkdf2))
        {
            throw new CryptoException("A password record has an unknown format.");
        }

        var parsed = new PasswordParameters(encoded.ToArray());
        var isAllowed = parsed.IsScrypt ? parsed.IsAllowedForScrypt() : parsed.Cost is >= 1000 and <= 10_000_000;
        return isAllowed ? parsed : throw new CryptoException("The cost in a password record is outside the allowed range.");
    }

    private bool IsAllowedForScrypt()
    {
        var isValidCost = Cost is >= 2 and <= 1 << 20 && uint.IsPow2(Cost);
        var memory = 128UL * Cost * R;
        return isValidCost && R is >= 1 and <= 32 && P is >= 1 and <= 16 && memory <= 256 << 20;
    }
}
