using System.Buffers;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// Recognises lines that other people know or can guess, and that therefore must not become a passphrase or password. Such a line arrives
/// when a pipe has one file too many or one line too few, or when an option names the wrong file.
/// </summary>
public static class PublicText
{
    private const int MinShareDigits = 16;

    private static readonly SearchValues<byte> ShareLetters = SearchValues.Create("0123456789abcdefABCDEFoOiIlL- \t"u8);

    private static readonly (string Beginning, string Name)[] PublicLines =
    [
        ("# ", "a comment, such as the header of a key share"),
        ("-----BEGIN ", "the first line of a PEM or age file"),
        ("-----END ", "the last line of a PEM or age file"),
        ("age-encryption.org/", "the first line of an age file"),
        ("Strongroom share ceremony", "the first line of a ceremony's transcript"),
    ];

    /// <summary>Returns what a line is, for a message. Returns null if the line can be a secret.</summary>
    public static string? Describe(ReadOnlySpan<byte> line)
    {
        line = line.Trim(" \t"u8);
        foreach (var (beginning, name) in PublicLines)
        {
            if (line.Length >= beginning.Length && Ascii.Equals(line[..beginning.Length], beginning))
            {
                return name;
            }
        }

        if (line.IsEmpty)
        {
            return "only white space";
        }

        if (line is [(byte)'{'])
        {
            return "the first line of a JSON file";
        }

        return IsShare(line) ? "a key share, which its holder knows" : null;
    }

    // A share is "share1" and hex digits. People may type l or I for 1, and O for 0.
    private static bool IsShare(ReadOnlySpan<byte> line) =>
        line.Length >= "share1".Length + MinShareDigits
        && Ascii.EqualsIgnoreCase(line[..5], "share"u8)
        && "1lI"u8.Contains(line[5])
        && !line[6..].ContainsAnyExcept(ShareLetters);
}
