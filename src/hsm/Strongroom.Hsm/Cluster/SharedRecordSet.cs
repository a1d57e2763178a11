using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;

namespace Strongroom.Hsm.Cluster;

/// <summary>All <see cref="SharedRecord"/>s at one moment.</summary>
/// <param name="Version">Is the same on all HSMs that have the same records. It only detects concurrent changes: the store protects against forgery.</param>
/// <param name="Changed">The time since boot at which this HSM applied the last change.</param>
internal sealed record SharedRecordSet(ImmutableSortedDictionary<string, SharedRecord> ByName, ulong Version, TimeSpan Changed)
{
    public static SharedRecordSet Empty { get; } = new(ImmutableSortedDictionary.Create<string, SharedRecord>(StringComparer.Ordinal), 1, default);

    /// <summary>Adds or replaces a record, or deletes it if its content is empty.</summary>
    public SharedRecordSet With(SharedRecord record, TimeSpan now) =>
        new(
            record.Content.IsEmpty ? ByName.Remove(record.Name) : ByName.SetItem(record.Name, record),
            Version ^ HashOf(ByName.GetValueOrDefault(record.Name)) ^ HashOf(record),
            now
        );

    // 0 for no record. Hashes are even, so a version, which starts at 1 and is XORed with them, is never 0.
    private static ulong HashOf(SharedRecord? record) =>
        record is { Content.IsEmpty: false }
            ? BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([.. Encoding.ASCII.GetBytes(record.Name), 0, .. record.Content.Span])) << 1
            : 0;
}
