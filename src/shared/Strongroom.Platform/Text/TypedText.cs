using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace Strongroom.Files;

/// <summary>
/// Converts typed text to one Unicode form (NFC). Keyboards and editors write letters such as ü as one character or as two, which look the
/// same. Without this, a password from one machine might not work on another.
/// </summary>
public static class TypedText
{
    /// <summary>Converts a text to Unicode's composed form.</summary>
    /// <exception cref="DllNotFoundException">The text is not ASCII, and libunistring is not installed.</exception>
    public static string Normalize(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (Ascii.IsValid(text))
        {
            return text;
        }

        var bytes = new byte[Encoding.UTF8.GetByteCount(text)];
        var composed = new byte[checked(bytes.Length * Unistring.MaxExpansion)];
        var result = new StringBuilder(text.Length);
        var rest = text.AsSpan();
        while (!rest.IsEmpty)
        {
            // The conversion stops at an unpaired surrogate. Keep it, because replacing it would make different texts equal.
            Utf8.FromUtf16(rest, bytes, out var read, out var written, replaceInvalidSequences: false);
            var composedLength = Compose(bytes.AsSpan(0, written), composed);
            result.Append(Encoding.UTF8.GetString(composed, 0, composedLength));
            rest = rest[read..];
            if (!rest.IsEmpty)
            {
                result.Append(rest[0]); // the unpaired surrogate
                rest = rest[1..];
            }
        }

        return result.ToString();
    }

    /// <summary>Converts a secret in UTF-8 to Unicode's composed form.</summary>
    /// <exception cref="DllNotFoundException">The text is not ASCII, and libunistring is not installed.</exception>
    /// <returns>a new pinned array, which the caller clears; the bytes as they were if they are not UTF-8</returns>
    public static byte[] Normalize(ReadOnlySpan<byte> secret) => Normalize(secret, Compose);

    /// <summary>Returns each Unicode form in which this or an earlier release may have stored the secret.</summary>
    /// <returns>The first form is the one for new secrets. The caller must clear all forms.</returns>
    /// <exception cref="DllNotFoundException">The text is not ASCII, and libunistring is not installed.</exception>
    /// <param name="secret">UTF-8, as it was typed</param>
    public static byte[][] FormsOf(ReadOnlySpan<byte> secret)
    {
        var text = secret.StartsWith(Encoding.UTF8.Preamble) ? secret[Encoding.UTF8.Preamble.Length..] : secret;
        List<byte[]> forms = [Normalize(text)];
        var ofUnicode17 = Normalize(text, OperatingSystem.IsWindows() ? Compose : Unicode17.Compose);
        byte[][] otherForms = [ofUnicode17, PinnedCopy(text), PinnedCopy(secret)]; // The last keeps a byte-order mark.
        foreach (var form in otherForms)
        {
            if (forms.Exists(known => CryptographicOperations.FixedTimeEquals(known, form)))
            {
                CryptographicOperations.ZeroMemory(form);
                continue;
            }

            forms.Add(form);
        }

        return [.. forms];
    }

    /// <summary>Returns the first form of a secret, which the caller clears. Clears the other forms.</summary>
    public static byte[] KeepFirstForm(byte[][] forms)
    {
        ArgumentNullException.ThrowIfNull(forms);
        ClearForms(forms, except: forms[0]);
        return forms[0];
    }

    /// <summary>Clears the forms of a secret.</summary>
    /// <param name="except">the form that is still needed, or null</param>
    public static void ClearForms(byte[][] forms, byte[]? except)
    {
        ArgumentNullException.ThrowIfNull(forms);
        foreach (var form in forms.Where(other => !ReferenceEquals(other, except)))
        {
            CryptographicOperations.ZeroMemory(form);
        }
    }

    /// <summary>Whether a decoder has replaced characters with U+FFFD, which makes different passwords equal.</summary>
    public static bool HasLostLetters(ReadOnlySpan<byte> secret) => secret.IndexOf("\uFFFD"u8) >= 0;

    private static byte[] Normalize(ReadOnlySpan<byte> secret, Func<ReadOnlySpan<byte>, Span<byte>, int> compose)
    {
        if (Ascii.IsValid(secret) || !Utf8.IsValid(secret))
        {
            return PinnedCopy(secret);
        }

        // Use arrays instead of strings, because strings can't be cleared.
        var composed = GC.AllocateUninitializedArray<byte>(checked(secret.Length * Unistring.MaxExpansion), pinned: true);
        using var clearedOnExit = new ClearedBytes(composed);
        return PinnedCopy(composed.AsSpan(0, compose(secret, composed)));
    }

    private static int Compose(ReadOnlySpan<byte> text, Span<byte> composed) =>
        OperatingSystem.IsWindows() ? WindowsUnicode.Compose(text, composed) : Unistring.Compose(text, composed);

    private static byte[] PinnedCopy(ReadOnlySpan<byte> secret)
    {
        var copy = GC.AllocateUninitializedArray<byte>(secret.Length, pinned: true);
        secret.CopyTo(copy);
        return copy;
    }
}
