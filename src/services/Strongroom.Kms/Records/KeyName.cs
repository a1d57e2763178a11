namespace Strongroom.Kms.Records;

/// <summary>Identifies a key. Custom key stores are identified in the same way.</summary>
/// <param name="Region">The region. A multi-Region key has the same id in several regions.</param>
/// <param name="Id">The key's id: a UUID, or mrk- and 32 hexadecimal digits.</param>
internal readonly record struct KeyName(string Region, string Id)
{
    public string Path => $"keys/{Region}/{Id}";

    public override int GetHashCode() => string.GetHashCode(Id);

    public static KeyName OfPath(string path) =>
        path.Split('/') is [_, var region, var id, ..] ? new KeyName(region, id) : throw new FormatException($"{path} names no key.");
}
