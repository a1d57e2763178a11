namespace Strongroom.Migration.KmsKeys;

/// <summary>Reads the answers of a KMS. Emulators omit members or send them empty, so nothing here requires a member.</summary>
internal static class KmsFields
{
    /// <summary>Returns the member as text, or an empty text.</summary>
    public static string Field(this JsonObject item, string name) => $"{item[name]}";

    /// <summary>Returns the id of an alias's key. LocalStack and local-kms can have the key's ARN in this member.</summary>
    public static string TargetKeyId(this JsonObject alias) => alias.Field("TargetKeyId").Split(":key/", 2)[^1];

    /// <summary>Returns a new object with the named members. Leaves out those that are null, "" or {}.</summary>
    public static JsonObject Pick(this JsonObject item, params string[] names) =>
        new(
            from name in names
            where item[name] is not (null or JsonObject { Count: 0 }) && item.Field(name).Length > 0
            select KeyValuePair.Create<string, JsonNode?>(name, item[name]!.DeepClone())
        );
}
