namespace Strongroom.Store.Commits;

/// <summary>A change of one record, decrypted and verified.</summary>
/// <param name="Version">The sequence of the commit that wrote the record.</param>
/// <param name="Content">The decrypted content, in its own array; null if the record was deleted.</param>
/// <param name="Prepared">The result of <see cref="IRecordConsumer.Prepare"/>.</param>
public readonly record struct RecordChange(string Path, ulong Version, ReadOnlyMemory<byte>? Content, object? Prepared)
{
    /// <summary>The result of <see cref="IRecordConsumer.EpochNeededBy"/>.</summary>
    internal ulong Epoch { get; init; }

    internal static RecordChange WithoutContent(string path) => new(path, Version: 0, Content: null, Prepared: null);
}
