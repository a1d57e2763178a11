using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace Strongroom.Audit;

/// <summary>The form in which the details of events name a key's label. HSMs write it, and searches compare it.</summary>
public static class KeyLabel
{
    // Two labels and both quorum values fit into the detail of one event.
    private const int MaxBytes = 46;
    private const int HashBytes = 8;

    /// <summary>Returns <c>label "NAME"</c>. A long or unprintable label is replaced by its beginning, a tilde, and the beginning of its SHA-256.</summary>
    public static string Of(ReadOnlySpan<byte> label)
    {
        var text = Encoding.UTF8.GetString(label);
        var isPrintable = Utf8.IsValid(label) && !text.Any(letter => letter is '"' or '~' || char.IsControl(letter));
        if (label.Length <= MaxBytes && isPrintable)
        {
            return $"label \"{text}\"";
        }

        const int MaxBeginning = MaxBytes - (2 * HashBytes) - 1; // leaves room for the tilde and the hash in hex
        var beginning = string.Concat(text.Take(MaxBeginning).Select(letter => letter is >= ' ' and < '~' and not '"' ? letter : '?'));
        return $"label \"{beginning}~{Convert.ToHexStringLower(SHA256.HashData(label), 0, HashBytes)}\"";
    }
}
