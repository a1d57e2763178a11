using System.Globalization;
using System.IO.Compression;

namespace Strongroom.Trail;

/// <summary>An entry of a compressed part's index. It describes one member of the gzip file, which has about a thousand lines.</summary>
/// <param name="First">The time of its earliest event, in seconds since 1970.</param>
/// <param name="Filter">A Bloom filter of its <see cref="TrailTerms"/>.</param>
internal sealed record TrailBlock(long Offset, int Length, long First, long Last, byte[] Filter)
{
    public const int PlainBytes = 1 << 20;

    // The filter then has a false positive for about one block in 2,000.
    private const int BitsPerTerm = 16;
    private const int Probes = 8;
    private const byte Format = 1;
    private const int LengthToSeconds = 19; // yyyy-MM-ddTHH:mm:ss

    /// <summary>Builds the index entry for these lines. Without valid times, it covers all times.</summary>
    public static TrailBlock Create(long offset, int length, MemoryStream lines)
    {
        var terms = new List<ulong>();
        var distinctTerms = new HashSet<ulong>();
        var previousTerms = new List<ulong>();
        var first = long.MaxValue;
        var last = long.MinValue;
        var previousSecond = Array.Empty<byte>();
        lines.Position = 0;
        foreach (var line in TrailLines.Read(lines))
        {
            terms.Clear();
            var time = TrailTerms.Collect(line.Span, terms);
            for (var at = 0; at < terms.Count; at++)
            {
                // Most terms equal those of the line before. Comparing them is cheaper than adding them to the set.
                if (at >= previousTerms.Count || previousTerms[at] != terms[at])
                {
                    distinctTerms.Add(terms[at]);
                }
            }

            (terms, previousTerms) = (previousTerms, terms);

            // Parse each second only once. An invalid time makes the block cover all times.
            if (time.Length >= LengthToSeconds && !time[..LengthToSeconds].SequenceEqual(previousSecond))
            {
                previousSecond = time[..LengthToSeconds].ToArray();
                var isTime = DateTimeOffset.TryParse(TrailLines.Decode(time), CultureInfo.InvariantCulture, out var parsed);
                first = isTime ? Math.Min(first, parsed.ToUnixTimeSeconds()) : long.MinValue;
                last = isTime ? Math.Max(last, parsed.ToUnixTimeSeconds()) : long.MaxValue;
            }
        }

        var filter = new byte[(distinctTerms.Count * BitsPerTerm / 8) + 8];
        foreach (var term in distinctTerms)
        {
            for (var probe = 0; probe < Probes; probe++)
            {
                var bit = BitOf(term, probe, filter);
                filter[bit >> 3] |= (byte)(1 << (bit & 7));
            }
        }

        return first <= last ? new(offset, length, first, last, filter) : new(offset, length, long.MinValue, long.MaxValue, filter);
    }

    /// <returns>Null if the part has no index, or one that does not fit its file.</returns>
    public static List<TrailBlock>? ReadIndex(TrailPart part, long fileLength)
    {
        try
        {
            using var index = new BinaryReader(part.OpenStored(part.Index));
            var end = index.BaseStream.Length;
            var blocks = new List<TrailBlock>();
            var offset = 0L;
            var isKnownFormat = index.ReadByte() == Format;
            while (isKnownFormat && index.BaseStream.Position < end)
            {
                var length = index.ReadInt32();
                var first = index.ReadInt64();
                var last = index.ReadInt64();
                var filterLength = index.ReadInt32();
                if (length <= 0 || filterLength <= 0 || filterLength > end - index.BaseStream.Position)
                {
                    return null;
                }

                blocks.Add(new(offset, length, first, last, index.ReadBytes(filterLength)));
                offset += length;
            }

            return offset == fileLength ? blocks : null;
        }
        catch (Exception unusable) when (unusable is FileNotFoundException or EndOfStreamException or InvalidDataException)
        {
            return null;
        }
    }

    public static byte[] WriteIndex(List<TrailBlock> blocks)
    {
        using var bytes = new MemoryStream();
        using var index = new BinaryWriter(bytes);
        index.Write(Format);
        foreach (var block in blocks)
        {
            index.Write(block.Length);
            index.Write(block.First);
            index.Write(block.Last);
            index.Write(block.Filter.Length);
            index.Write(block.Filter);
        }

        return bytes.ToArray();
    }

    public bool MayContain(ulong term) =>
        Enumerable.Range(0, Probes).Select(probe => BitOf(term, probe, Filter)).All(bit => (Filter[bit >> 3] & (1 << (bit & 7))) != 0);

    /// <exception cref="InvalidDataException">The block is damaged.</exception>
    public MemoryStream Read(Stream file)
    {
        var compressed = new byte[Length];
        var lines = new MemoryStream(PlainBytes + (PlainBytes / 8));
        file.Position = Offset;
        file.ReadExactly(compressed);
        using var gzip = new GZipStream(new MemoryStream(compressed), CompressionMode.Decompress);
        var buffer = new byte[64 * 1024];
        for (var read = gzip.Read(buffer); read > 0; read = gzip.Read(buffer))
        {
            if (lines.Length > 32 * PlainBytes)
            {
                throw new InvalidDataException("A block is too long.");
            }

            lines.Write(buffer, 0, read);
        }

        lines.Position = 0;
        return lines;
    }

    // Mixes the term with SplitMix64's constants, and scales the result to a bit of the Bloom filter.
    private static int BitOf(ulong term, int probe, byte[] filter)
    {
        var mixed = (term + ((ulong)probe * 0x9E3779B97F4A7C15)) * 0xBF58476D1CE4E5B9;
        return (int)Math.BigMul((mixed ^ (mixed >> 31)) * 0x94D049BB133111EB, (ulong)filter.Length * 8, out _);
    }
}
