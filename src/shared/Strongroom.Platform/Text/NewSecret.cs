using System.ComponentModel;
using System.Globalization;
using System.Text;

namespace Strongroom.Files;

/// <summary>The rule for every new password or passphrase. Never apply it to a stored secret, which must still work.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NewSecret
{
    /// <summary>Returns why a text must not become a secret, as words that follow "because it". Returns null if it can.</summary>
    /// <param name="secret">UTF-8, without the file's byte-order mark and line end</param>
    public static string? FaultOf(ReadOnlySpan<byte> secret)
    {
        if (secret.IsEmpty)
        {
            return null; // Each caller has its own minimum length.
        }

        if (PublicText.Describe(secret) is { } publicKind)
        {
            return $"is {publicKind}";
        }

        // People write down what they see, and that text would not open anything.
        Rune.DecodeFromUtf8(secret, out var first, out _);
        if (IsInvisible(first))
        {
            return $"begins with {NameOf(first)}";
        }

        Rune.DecodeLastFromUtf8(secret, out var last, out _);
        return IsInvisible(last) ? $"ends with {NameOf(last)}" : null;
    }

    // Zero-width spaces are format characters. Unicode counts the Hangul fillers as letters, and the empty Braille pattern as a symbol.
    private static bool IsInvisible(Rune letter) =>
        Rune.IsWhiteSpace(letter)
        || Rune.GetUnicodeCategory(letter) == UnicodeCategory.Format
        || letter.Value is 0x115F or 0x1160 or 0x2800 or 0x3164 or 0xFFA0;

    private static string NameOf(Rune invisible) => invisible.Value == ' ' ? "a space" : $"invisible white space (U+{invisible.Value:X4})";
}
