namespace Strongroom.Store.Commits;

/// <summary>Lets the consumer decode a record. If this fails, the exception names the record.</summary>
internal static class Preparation
{
    /// <exception cref="StoreDamagedException">The content is authentic, but this program does not know its format.</exception>
    public static object? Run(IRecordConsumer consumer, string path, ReadOnlyMemory<byte> content)
    {
        try
        {
            return consumer.Prepare(path, content);
        }
        catch (FormatException unknown)
        {
            throw new StoreDamagedException($"record '{path}'", $"it can be decrypted, but not read: {unknown.Message}", unknown);
        }
    }
}
