using System.Text.Json.Serialization.Metadata;

namespace Strongroom.Aws.Records;

/// <summary>A kind of the deployment's records. A record's path is FOLDER/NAME, and its content is JSON.</summary>
/// <param name="Folder">Has no slash.</param>
/// <param name="NameOf">Returns a record's name: printable ASCII, and not secret, because stores don't encrypt paths.</param>
public sealed record RecordKind<T>(string Folder, JsonTypeInfo<T> Type, Func<T, string> NameOf)
    where T : class;
