namespace Strongroom.Store.Commits;

/// <summary>
/// Keeps a cluster's records in memory, in its own form. It receives every record once when the store is opened. After that it receives
/// every commit in order, also those of other HSMs.
/// </summary>
public interface IRecordConsumer
{
    /// <summary>Whether the content is used after <see cref="Prepare"/>. If not, a scan reuses its memory.</summary>
    bool NeedsContent => true;

    /// <summary>Called once before all else, with about the number of records that will follow.</summary>
    void Expect(int records) { }

    /// <summary>Decodes a record, without side effects. Several threads call it while the store is opened.</summary>
    /// <exception cref="FormatException">The content can't be read. The store then stops and names the path.</exception>
    object? Prepare(string path, ReadOnlyMemory<byte> content) => null;

    /// <summary>Whether a damaged record may be dropped: nothing needs it, and its loss grants no rights.</summary>
    bool CanLose(string path) => false;

    /// <summary>
    /// Returns the oldest epoch whose key a record needs. A consumer that encrypts parts of a record separately must include their epochs.
    /// <see cref="ulong.MaxValue"/> excludes the record from re-encryption and from its count. It must have no side effects.
    /// </summary>
    /// <param name="prepared">The result of <see cref="Prepare"/>.</param>
    /// <param name="sealedUnder">The epoch of the record itself.</param>
    ulong EpochNeededBy(object? prepared, ulong sealedUnder) => sealedUnder;

    /// <summary>Gets the keys of epochs that began in commits that the store's history no longer has. Called before the store is scanned again.</summary>
    Task FetchKeysAsync(IStore store, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>
    /// Receives changes, one call at a time. While the store is being opened these are pages of its records; serve nothing from them before
    /// <see cref="SealedStore.OpenAsync"/> returns, because their sum is verified last.
    /// Afterwards each call is one commit, and the store is at <paramref name="position"/> after it.
    /// </summary>
    void Apply(IReadOnlyList<RecordChange> changes, HeadPosition position);
}
