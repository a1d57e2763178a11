namespace Strongroom.Store.Commits;

/// <summary>Lets the consumer decode a record. If this fails, the exception names the record.</summary>
internal static class Preparation
{
    /// <param name="prepared">The decoded content, if the caller already has it.</param>
    /// <exception cref="StoreDamagedException">The content is authentic, but this program does not know its format.</exception>
    public static RecordChange Decode(IRecordConsumer consumer, string path, ulong epoch, ulong version, ReadOnlyMemory<byte> content, object? prepared = null)
    {
        try
        {
            prepared ??= consumer.Prepare(path, content);
            return new(path, version, content, prepared) { Epoch = consumer.EpochNeededBy(prepared, epoch) };
        }
        catch (FormatException unknown)
        {
            throw new StoreDamagedException($"record '{path}'", $"it can be decrypted, but not read: {unknown.Message}", unknown);
        }
    }
}
