using System.Text.Json;
using System.Text.RegularExpressions;

namespace Strongroom.Aws.ApiModels;

/// <summary>Reads a service model in botocore's format.</summary>
internal static class ServiceModelReader
{
    /// <param name="additionsName">A resource with operations that AWS does not have. Null if there are none.</param>
    public static ServiceModel ReadResource(string name, string? additionsName = null)
    {
        using var document = Parse(name);
        using var additions = additionsName is null ? null : Parse(additionsName);
        return Read(document.RootElement, additions?.RootElement);
    }

    private static JsonDocument Parse(string name)
    {
        using var resource = typeof(ServiceModelReader).Assembly.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"The assembly has no resource {name}.");
        return JsonDocument.Parse(resource);
    }

    private static ServiceModel Read(JsonElement model, JsonElement? additions)
    {
        // Strongroom's additions come last, and replace AWS's shapes of the same name. DistinctBy keeps the first.
        JsonProperty[] definitions = [.. Enumerable.Reverse(WithAdditions("shapes")).DistinctBy(shape => shape.Name)];
        var shapes = definitions.ToDictionary(shape => shape.Name, shape => ReadShape(shape.Name, shape.Value), StringComparer.Ordinal);
        foreach (var shape in definitions)
        {
            ResolveReferences(shapes[shape.Name], shape.Value, shapes);
        }

        var metadata = model.GetProperty("metadata");
        var prefix = metadata.GetProperty("endpointPrefix").GetString()!;
        return new ServiceModel(
            metadata.GetProperty("targetPrefix").GetString()!,
            metadata.TryGetProperty("signingName", out var signingName) ? signingName.GetString()! : prefix,
            WithAdditions("operations").ToDictionary(operation => operation.Name, operation => ReadOperation(operation, shapes), StringComparer.Ordinal),
            definitions
                .Where(shape => HasTrait(shape.Value, "exception"))
                .ToDictionary(shape => shape.Name, shape => shapes[shape.Name], StringComparer.Ordinal)
        )
        {
            Namespace = $"com.amazonaws.{prefix}",
        };

        JsonProperty[] WithAdditions(string part) =>
            [.. model.GetProperty(part).EnumerateObject(), .. additions?.GetProperty(part).EnumerateObject().ToArray() ?? []];
    }

    private static ServiceOperation ReadOperation(JsonProperty operation, Dictionary<string, Shape> shapes)
    {
        Shape? FindShape(string name) => operation.Value.TryGetProperty(name, out var reference) ? ResolveShape(reference, shapes) : null;

        var input = FindShape("input") ?? new Shape(operation.Name + "Request", ShapeKind.Structure);
        var errors = operation.Value.TryGetProperty("errors", out var list) ? list.EnumerateArray().ToArray() : [];
        var errorsByCode = errors.Select(error => ResolveShape(error, shapes)).ToDictionary(error => error.Name, StringComparer.Ordinal);
        return new ServiceOperation(operation.Name, input, FindShape("output"), errorsByCode);
    }

    private static Shape ReadShape(string name, JsonElement shape)
    {
        // CloudHSM's ARN patterns accept only the partitions aws and aws-us-gov. Widen them to all partitions.
        var pattern = shape.TryGetProperty("pattern", out var written)
            ? written.GetString()!.Replace("arn:aws(-(us-gov))?:", "arn:aws(-[a-z-]+)?:", StringComparison.Ordinal)
            : null;
        return new Shape(name, Enum.Parse<ShapeKind>(shape.GetProperty("type").GetString()!, ignoreCase: true))
        {
            Min = ReadNumber(shape, "min"),
            Max = ReadNumber(shape, "max"),
            Pattern = pattern,
            WholePattern = pattern is null
                ? null
                : new(() => new Regex($@"\A(?:{pattern})\z", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking | RegexOptions.Singleline)),
            Values = ReadStrings(shape, "enum"),
            Required = ReadStrings(shape, "required"),
            IsSensitive = HasTrait(shape, "sensitive"),
            IsFault = HasTrait(shape, "fault"),
        };
    }

    // Shapes refer to each other, so connect them after all of them exist.
    private static void ResolveReferences(Shape shape, JsonElement definition, Dictionary<string, Shape> shapes)
    {
        if (definition.TryGetProperty("members", out var members))
        {
            shape.Members = members.EnumerateObject().ToDictionary(member => member.Name, member => ResolveShape(member.Value, shapes), StringComparer.Ordinal);
        }

        if (definition.TryGetProperty("key", out var key))
        {
            shape.Key = ResolveShape(key, shapes);
        }

        // The model calls a list's item "member", and a map's item "value".
        if (definition.TryGetProperty("member", out var item) || definition.TryGetProperty("value", out item))
        {
            shape.Item = ResolveShape(item, shapes);
        }
    }

    private static Shape ResolveShape(JsonElement reference, Dictionary<string, Shape> shapes) => shapes[reference.GetProperty("shape").GetString()!];

    private static bool HasTrait(JsonElement shape, string trait) => shape.TryGetProperty(trait, out var value) && value.ValueKind == JsonValueKind.True;

    private static long? ReadNumber(JsonElement shape, string name) => shape.TryGetProperty(name, out var value) ? value.GetInt64() : null;

    private static string[] ReadStrings(JsonElement shape, string name) =>
        shape.TryGetProperty(name, out var values) ? [.. values.EnumerateArray().Select(value => value.GetString()!)] : [];
}
