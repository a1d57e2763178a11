namespace Strongroom.Aws.Records;

/// <summary>The new content of one record.</summary>
/// <param name="Content">Null deletes the record.</param>
public sealed record RecordWrite(string Path, byte[]? Content);
