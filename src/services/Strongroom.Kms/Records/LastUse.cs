namespace Strongroom.Kms.Records;

/// <summary>The last successful use of a key.</summary>
/// <param name="Event">The id of the event in the trail.</param>
internal sealed record LastUse(string Operation, DateTimeOffset Time, string Request, string Event)
{
    public int Format { get; init; } = RecordJson.Format;

    public static string PathOf(KeyName key) => $"uses/{key.Region}/{key.Id}";
}
