namespace Strongroom.Store.Commits;

/// <summary>A record that a proposal writes or deletes, not encrypted.</summary>
/// <param name="Path">The record's name. It is stored unencrypted, so it must not contain secrets.</param>
/// <param name="Content">The content to encrypt and store; null deletes the record.</param>
public readonly record struct Change(string Path, ReadOnlyMemory<byte>? Content)
{
    /// <summary>
    /// The epoch whose key encrypts the record; null for the current epoch. A record that contains the key of a new epoch is encrypted
    /// under an older epoch, whose key its readers already have.
    /// </summary>
    public ulong? Epoch { get; init; }

    /// <summary>
    /// The result of <see cref="IRecordConsumer.Prepare"/> for the content, if the writer already has it. Then the committer, for which all
    /// writers wait, need not decode the content.
    /// </summary>
    public object? Prepared { get; init; }

    public static Change Put(string path, ReadOnlyMemory<byte> content) => new(path, content);

    public static Change Delete(string path) => new(path, Content: null);
}
