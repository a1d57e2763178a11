using System.Runtime.InteropServices;
using System.Text;
using ADRaffy.ENSNormalize;

namespace Strongroom.Files;

/// <summary>
/// Converts typed text to one Unicode form (NFC). Keyboards and editors write letters such as ü as one character or as two, which look the
/// same. Without this, a password from one machine might not work on another.
/// </summary>
public static class TypedText
{
    private const char Replacement = '\uFFFD';

    /// <summary>Converts a text to Unicode's composed form.</summary>
    public static string Normalize(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Ascii.IsValid(text) ? text : ENSNormalize.NF.NFC(text);
    }

    /// <summary>Converts a secret to Unicode's composed form.</summary>
    /// <param name="secret">UTF-8</param>
    /// <returns>a new pinned array, which the caller clears; the bytes as they were if they are not UTF-8</returns>
    public static byte[] Normalize(ReadOnlySpan<byte> secret)
    {
        if (Ascii.IsValid(secret) || !System.Text.Unicode.Utf8.IsValid(secret))
        {
            return Pinned(secret);
        }

        // Use arrays instead of strings, because strings can't be cleared.
        var letters = new List<int>(secret.Length);
        for (var rest = secret; !rest.IsEmpty; )
        {
            Rune.DecodeFromUtf8(rest, out var letter, out var length);
            letters.Add(letter.Value);
            rest = rest[length..];
        }

        var composed = ENSNormalize.NF.NFC(letters);
        var bytes = GC.AllocateUninitializedArray<byte>(composed.Sum(letter => new Rune(letter).Utf8SequenceLength), pinned: true);
        var at = 0;
        foreach (var letter in composed)
        {
            at += new Rune(letter).EncodeToUtf8(bytes.AsSpan(at));
        }

        CollectionsMarshal.AsSpan(letters).Clear();
        CollectionsMarshal.AsSpan(composed).Clear();
        return bytes;
    }

    /// <summary>
    /// Whether letters were lost because the input had another encoding. .NET replaces them with U+FFFD, so different passwords would
    /// become equal.
    /// </summary>
    /// <param name="secret">UTF-8</param>
    public static bool HasLostLetters(ReadOnlySpan<byte> secret)
    {
        Span<byte> lost = stackalloc byte[3];
        new Rune(Replacement).EncodeToUtf8(lost);
        return secret.IndexOf(lost) >= 0;
    }

    private static byte[] Pinned(ReadOnlySpan<byte> secret)
    {
        var copy = GC.AllocateUninitializedArray<byte>(secret.Length, pinned: true);
        secret.CopyTo(copy);
        return copy;
    }
}
