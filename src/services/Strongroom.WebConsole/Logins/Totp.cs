using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.WebConsole.Logins;

/// <summary>Time-based codes (RFC 6238) with the parameters that all authenticator apps support: HMAC-SHA-1, 6 digits, 30 seconds.</summary>
internal static class Totp
{
    private const string Base32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

    public static byte[] NewKey() => RandomNumberGenerator.GetBytes(20);

    /// <summary>Returns a key from <see cref="NewKey"/> in base32 (RFC 4648).</summary>
    public static string ToBase32(byte[] key)
    {
        int BitAt(int index) => (key[index / 8] >> (7 - (index % 8))) & 1; // most significant first
        var bits = Enumerable.Range(0, key.Length * 8).Select(BitAt);
        var digits = bits.Chunk(5).Select(fiveBits => fiveBits.Aggregate((value, bit) => (value * 2) + bit));
        return string.Concat(digits.Select(digit => Base32[digit]));
    }

    public static long StepOf(DateTimeOffset time) => time.ToUnixTimeSeconds() / 30;

    public static string CodeOf(byte[] key, long step)
    {
        Span<byte> counter = stackalloc byte[8];
        BinaryPrimitives.WriteInt64BigEndian(counter, step);
#pragma warning disable CA5350 // Authenticator apps support only SHA-1, whose collisions do not affect HMAC.
        var mac = HMACSHA1.HashData(key, counter);
#pragma warning restore CA5350
        var offset = mac[^1] & 0x0F; // dynamic truncation, RFC 4226 5.3
        var truncated = BinaryPrimitives.ReadInt32BigEndian(mac.AsSpan(offset)) & int.MaxValue;
        return (truncated % 1_000_000).ToString("D6", CultureInfo.InvariantCulture);
    }

    /// <summary>Returns a code's time step, or 0 for a wrong code. Allows one step of drift (RFC 6238 5.2).</summary>
    public static long FindStep(byte[] key, string code, DateTimeOffset now)
    {
        var typed = Encoding.UTF8.GetBytes(code.Replace(" ", "", StringComparison.Ordinal));
        var steps = new[] { -1, 0, 1 }.Select(shift => StepOf(now) + shift);
        bool Matches(long step) => CryptographicOperations.FixedTimeEquals(typed, Encoding.UTF8.GetBytes(CodeOf(key, step)));
        return steps.Max(step => Matches(step) ? step : 0);
    }
}
