using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Files;

/// <summary>
/// NFC as of Unicode 17 (UAX #15), in which releases before 0.1.0+861 stored passwords. Debian 12's libunistring knows only Unicode 14. The tables have
/// the later additions to the Unicode Character Database.
/// </summary>
internal static class Unicode17
{
    private static readonly (int Composite, int First, int Second)[] Composites =
    [
        (0x105C9, 0x105D2, 0x307),
        (0x105E4, 0x105DA, 0x307),
        (0x11383, 0x11382, 0x113C9),
        (0x11385, 0x11384, 0x113BB),
        (0x1138E, 0x1138B, 0x113C2),
        (0x11391, 0x11390, 0x113C9),
        (0x113C5, 0x113C2, 0x113C2),
        (0x113C7, 0x113C2, 0x113B8),
        (0x113C8, 0x113C2, 0x113C9),
        (0x16121, 0x1611E, 0x1611E),
        (0x16122, 0x1611E, 0x16129),
        (0x16123, 0x1611E, 0x1611F),
        (0x16124, 0x16129, 0x1611F),
        (0x16125, 0x1611E, 0x16120),
        (0x16126, 0x16121, 0x1611F),
        (0x16127, 0x16122, 0x1611F),
        (0x16128, 0x16121, 0x16120),
        (0x16D68, 0x16D67, 0x16D67),
        (0x16D69, 0x16D63, 0x16D67),
        (0x16D6A, 0x16D69, 0x16D67),
    ];

    /// <inheritdoc cref="Unistring.Compose"/>
    public static int Compose(ReadOnlySpan<byte> text, Span<byte> composed)
    {
        var letters = new List<int>(composed.Length);
        var decomposedLength = Unistring.Decompose(text, composed); // uses the output as scratch space
        var rest = composed[..decomposedLength];
        while (!rest.IsEmpty)
        {
            Rune.DecodeFromUtf8(rest, out var letter, out var size);
            AddDecomposed(letters, letter.Value);
            rest = rest[size..];
        }

        var length = 0;
        foreach (var letter in ComposeInPlace(CollectionsMarshal.AsSpan(letters)))
        {
            length += new Rune(letter).EncodeToUtf8(composed[length..]);
        }

        CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(letters)));
        return length;
    }

    // Decomposes a letter, and inserts the parts in canonical order: marks are sorted by their combining class.
    private static void AddDecomposed(List<int> letters, int letter)
    {
        var (composite, first, second) = Array.Find(Composites, row => row.Composite == letter);
        if (composite != 0)
        {
            AddDecomposed(letters, first);
            AddDecomposed(letters, second);
            return;
        }

        var letterClass = CombiningClassOf(letter);
        bool SortsBefore(int earlier) => CombiningClassOf(earlier) <= letterClass;
        var index = letterClass == 0 ? letters.Count : letters.FindLastIndex(SortsBefore) + 1;
        letters.Insert(index, letter);
    }

    // Canonical composition (UAX #15), in place. A starter is a letter of combining class 0.
    private static Span<int> ComposeInPlace(Span<int> letters)
    {
        var count = 0;
        var starter = -1; // the index of the last starter; none yet
        foreach (var letter in letters)
        {
            var followsMark = count > starter + 1;
            var isBlocked = starter < 0 || (followsMark && CombiningClassOf(letters[count - 1]) >= CombiningClassOf(letter));
            var composite = isBlocked ? 0 : CompositeOf(letters[starter], letter);
            if (composite != 0)
            {
                letters[starter] = composite;
                continue;
            }

            starter = CombiningClassOf(letter) == 0 ? count : starter;
            letters[count++] = letter;
        }

        return letters[..count];
    }

    private static int CompositeOf(int first, int second)
    {
        var fromTable = Array.Find(Composites, row => row.First == first && row.Second == second).Composite;
        return fromTable != 0 ? fromTable : Unistring.CompositeOf(first, second); // Both give 0 if there is none.
    }

    private static int CombiningClassOf(int letter) =>
        letter switch
        {
            (>= 0x113CE and <= 0x113D0) or 0x11F41 or 0x11F42 or 0x1612F => 9,
            0x1ADD or 0x1AE6 or 0x10EFA or 0x10EFB or (>= 0x10EFD and <= 0x10EFF) or 0x1E4EE or 0x1E5EF => 220,
            0x897 or (>= 0x1ACF and <= 0x1ADC) or (>= 0x1AE0 and <= 0x1AEA) or (>= 0x10D69 and <= 0x10D6D) => 230,
            0x1E08F or 0x1E4EF or 0x1E5EE or 0x1E6E3 or 0x1E6E6 or 0x1E6EE or 0x1E6EF or 0x1E6F5 => 230,
            0x1E4EC or 0x1E4ED => 232,
            0x1AEB => 234,
            _ => Unistring.CombiningClassOf(letter),
        };
}
