namespace Strongroom.Hsm.Tests.KeyTheft;

/// <summary>The bytes that one person has seen, or can compute outside the HSM. It assumes that the algorithms themselves are sound.</summary>
internal sealed class Knowledge
{
    /// <summary>A value of at most this many bytes counts as guessable, and this many bytes of a key count as a leak.</summary>
    public const int Piece = sizeof(ulong);

    private readonly HashSet<ulong> _pieces = [];
    private readonly List<(byte[] Needed, byte[] Gained)> _deductions = [];

    public void Learn(byte[] bytes) => _pieces.UnionWith(PiecesOf(bytes));

    /// <summary>States that one value reveals another, now or later. For example, a wrapping key reveals a key whose blob the person has.</summary>
    public void LearnWith(byte[] needed, byte[] gained) => _deductions.Add((needed, gained));

    /// <summary>Applies the deductions until nothing new follows.</summary>
    public void Deduce()
    {
        for (int next; (next = _deductions.FindIndex(one => Includes(one.Needed))) >= 0; )
        {
            Learn(_deductions[next].Gained);
            _deductions.RemoveAt(next);
        }
    }

    public bool Includes(byte[] value) => PiecesOf(value).All(_pieces.Contains);

    public bool IncludesPartOf(byte[] value) => PiecesOf(value).Any(_pieces.Contains);

    private static IEnumerable<ulong> PiecesOf(byte[] bytes) =>
        Enumerable.Range(0, Math.Max(0, bytes.Length - Piece + 1)).Select(at => BitConverter.ToUInt64(bytes, at));
}
