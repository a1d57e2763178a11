using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Aws.Requests;

/// <summary>Checks a request against the API's model: required members, lengths, ranges, patterns and enumerations. The messages are AWS's.</summary>
internal sealed class InputValidation
{
    private static readonly List<string> NoViolations = [];
    private readonly List<string> _problems = [];

    /// <exception cref="AwsException">ValidationException, with a list of all errors.</exception>
    public static void Check(JsonObject input, Shape shape)
    {
        var validation = new InputValidation();
        validation.CheckMembers(input, shape, path: "");
        if (validation._problems is { Count: > 0 } problems)
        {
            var plural = problems.Count == 1 ? "" : "s";
            throw new AwsException("ValidationException", $"{problems.Count} validation error{plural} detected: {string.Join("; ", problems)}");
        }
    }

    private void CheckMembers(JsonObject input, Shape shape, string path)
    {
        for (var at = 0; at < shape.Required.Count; at++)
        {
            if (!input.ContainsKey(shape.Required[at]))
            {
                _problems.Add($"Value null at '{path}{ToCamelCase(shape.Required[at])}' failed to satisfy constraint: Member must not be null");
            }
        }

        for (var at = 0; at < input.Count; at++)
        {
            var (name, value) = input.GetAt(at);
            var member = shape.Members[name];

            // CheckValue would find nothing in a valid simple value. Skipping it saves building its path.
            var isContainer = member.Kind is ShapeKind.Structure or ShapeKind.List or ShapeKind.Map;
            if (isContainer || FindViolations(value!, member).Count > 0)
            {
                CheckValue(value!, member, path + ToCamelCase(name));
            }
        }
    }

    private void CheckValue(JsonNode value, Shape shape, string path)
    {
        foreach (var constraint in FindViolations(value, shape))
        {
            AddProblem(value, shape, path, constraint);
        }

        switch (value, shape.Kind)
        {
            case (JsonObject members, ShapeKind.Structure):
                CheckMembers(members, shape, path + ".");
                break;

            case (JsonArray items, ShapeKind.List) when shape.Item!.Kind == ShapeKind.Structure:
                for (var i = 0; i < items.Count; i++)
                {
                    CheckValue(items[i]!, shape.Item, string.Create(CultureInfo.InvariantCulture, $"{path}.{i + 1}.member"));
                }

                break;

            // For lists of simple items, AWS's message contains the whole list and all constraints.
            case (JsonArray items, ShapeKind.List) when items.Any(item => !IsValid(item!, shape.Item!)):
                AddProblem(value, shape, path, $"Member must satisfy constraint: [{ConstraintsOf(shape.Item!)}]");
                break;

            case (JsonObject entries, ShapeKind.Map):
                if (entries.Any(entry => !IsValid(JsonValue.Create(entry.Key), shape.Key!)))
                {
                    AddProblem(value, shape, path, $"Map keys must satisfy constraint: [{ConstraintsOf(shape.Key!)}]");
                }

                if (entries.Any(entry => !IsValid(entry.Value!, shape.Item!)))
                {
                    AddProblem(value, shape, path, $"Map value must satisfy constraint: [{ConstraintsOf(shape.Item!)}]");
                }

                break;
        }
    }

    private void AddProblem(JsonNode value, Shape shape, string path, string constraint)
    {
        var shown = shape.IsSensitive || shape.Kind == ShapeKind.Blob ? "" : $"'{Print(value)}' ";
        _problems.Add($"Value {shown}at '{path}' failed to satisfy constraint: {constraint}");
    }

    private static bool IsValid(JsonNode value, Shape shape) =>
        FindViolations(value, shape).Count == 0 && (value is not JsonArray items || items.All(item => IsValid(item!, shape.Item!)));

    private static List<string> FindViolations(JsonNode value, Shape shape)
    {
        List<string>? violated = null;
        var text = shape.Kind == ShapeKind.String ? value.GetValue<string>() : "";
        if (shape.WholePattern is { } pattern && !pattern.Value.IsMatch(text))
        {
            (violated ??= []).Add(PatternText(shape));
        }

        if (shape.Values.Count > 0 && !shape.Values.Contains(text))
        {
            (violated ??= []).Add(EnumerationText(shape));
        }

        var size = ValueOrLength(value, shape);
        if (size < shape.Min)
        {
            (violated ??= []).Add(MinText(shape));
        }

        if (size > shape.Max)
        {
            (violated ??= []).Add(MaxText(shape));
        }

        return violated ?? NoViolations;
    }

    // Returns all constraints of a shape, in AWS's order.
    private static string ConstraintsOf(Shape shape)
    {
        string?[] constraints =
        [
            shape.Max is null ? null : MaxText(shape),
            shape.Min is null ? null : MinText(shape),
            shape.Pattern is null ? null : PatternText(shape),
            shape.Values.Count == 0 ? null : EnumerationText(shape),
            shape.Kind == ShapeKind.List ? $"Member must satisfy constraint: [{ConstraintsOf(shape.Item!)}]" : null,
        ];
        return string.Join(", ", constraints.OfType<string>());
    }

    private static string PatternText(Shape shape) => $"Member must satisfy regular expression pattern: {shape.Pattern}";

    private static string EnumerationText(Shape shape) => $"Member must satisfy enum value set: [{string.Join(", ", shape.Values)}]";

    private static string MinText(Shape shape) =>
        string.Create(CultureInfo.InvariantCulture, $"Member must have {LimitedQuantity(shape)} greater than or equal to {shape.Min}");

    private static string MaxText(Shape shape) =>
        string.Create(CultureInfo.InvariantCulture, $"Member must have {LimitedQuantity(shape)} less than or equal to {shape.Max}");

    private static string LimitedQuantity(Shape shape) =>
        shape.Kind is ShapeKind.Integer or ShapeKind.Long or ShapeKind.Float or ShapeKind.Double ? "value" : "length";

    private static double? ValueOrLength(JsonNode value, Shape shape) =>
        shape.Kind switch
        {
            ShapeKind.String => value.GetValue<string>().Length,
            ShapeKind.Blob => value.GetValue<byte[]>().Length,
            ShapeKind.List => value.AsArray().Count,
            ShapeKind.Map => value.AsObject().Count,
            ShapeKind.Integer => value.GetValue<int>(),
            ShapeKind.Long => value.GetValue<long>(),
            ShapeKind.Float or ShapeKind.Double => value.GetValue<double>(),
            _ => null,
        };

    // Prints collections like Java, as AWS's messages do.
    private static string Print(JsonNode value) =>
        value switch
        {
            JsonArray items => $"[{string.Join(", ", items.Select(item => Print(item!)))}]",
            JsonObject members => $"{{{string.Join(", ", members.Select(member => $"{member.Key}={Print(member.Value!)}"))}}}",
            _ => value.ToString(),
        };

    private static string ToCamelCase(string name) => char.ToLowerInvariant(name[0]) + name[1..];
}
