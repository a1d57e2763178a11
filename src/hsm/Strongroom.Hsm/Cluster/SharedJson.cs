using System.Text.Json;
using System.Text.Json.Nodes;

namespace Strongroom.Hsm.Cluster;

/// <summary>Reads the <see cref="SharedRecord"/>s that a quorum guards. It refuses duplicate members, because another reader might use the other one.</summary>
internal static class SharedJson
{
    public const string Settings = "shared-settings/";

    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    /// <returns>Null for a missing or deleted record.</returns>
    public static JsonNode? Read(SharedRecord? record) =>
        record is { Content.IsEmpty: false } ? JsonNode.Parse(record.Content.Span, documentOptions: Strict) : null;

    /// <summary>Returns the value of a record under <see cref="Settings"/>. Returns null if the setting has its default.</summary>
    public static JsonNode? ReadSetting(SharedRecord? record) => Parse((string?)Read(record)?["json"]);

    public static JsonNode? Parse(string? json) => json is null ? null : JsonNode.Parse(json, documentOptions: Strict);

    /// <summary>Whether an exception means that a record does not have the expected form.</summary>
    public static bool IsMalformed(Exception failure) =>
        failure is JsonException or InvalidOperationException or FormatException or ArgumentException or OverflowException;
}
