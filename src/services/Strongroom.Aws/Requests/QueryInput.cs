using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.SigV4;

namespace Strongroom.Aws.Requests;

/// <summary>Reads requests in AWS's query protocol. <see cref="QueryParameters"/> limits the number of values, and the model limits their depth.</summary>
internal static class QueryInput
{
    private const int MaxShownName = 64;

    /// <summary>Returns the parameters of the form, or else of the query string.</summary>
    /// <exception cref="AwsException">There are too many.</exception>
    public static Dictionary<string, string> Parameters(HttpRequest request, byte[] body)
    {
        try
        {
            var isInUrl = HttpMethods.IsGet(request.Method) || body.Length == 0;
            var text = isInUrl ? SignedRequest.Of(request).Query : Encoding.UTF8.GetString(body);
            return QueryParameters.Parse(text).DistinctBy(pair => pair.Key).ToDictionary(StringComparer.Ordinal);
        }
        catch (FormatException error)
        {
            throw new AwsException("MalformedQueryString", error.Message);
        }
    }

    /// <summary>Returns the input as the JSON protocol would have it.</summary>
    /// <exception cref="AwsException">A parameter is not in the shape, or has another type.</exception>
    public static JsonObject Read(IEnumerable<KeyValuePair<string, string>> parameters, Shape shape)
    {
        var unread = parameters.Where(pair => pair.Key is not ("Action" or "Version")).ToDictionary();
        var input = TakeMembers(unread, prefix: "", shape) ?? [];
        return unread.Keys.FirstOrDefault() is { } name
            ? throw Invalid($"{string.Concat(name.EnumerateRunes().Take(MaxShownName))} is not supported by this server.")
            : input;
    }

    // Parses the value with this name, and removes its parameters from unread. Returns null if it is absent.
    private static JsonNode? TakeValue(Dictionary<string, string> unread, string name, Shape shape)
    {
        if (shape.Kind == ShapeKind.Structure)
        {
            return TakeMembers(unread, name + ".", shape);
        }

        if (shape.Kind == ShapeKind.List)
        {
            return TakeItems(unread, name, shape.Item!);
        }

        if (!unread.Remove(name, out var text))
        {
            return null;
        }

        return shape.Kind switch
        {
            ShapeKind.String => JsonValue.Create(text),
            ShapeKind.Integer when int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) => JsonValue.Create(number),
            ShapeKind.Boolean when bool.TryParse(text, out var flag) => JsonValue.Create(flag),
            _ => throw Invalid($"{name} must have the type {shape.Kind}."),
        };
    }

    private static JsonObject? TakeMembers(Dictionary<string, string> unread, string prefix, Shape shape)
    {
        var members = shape.Members.Select(member => KeyValuePair.Create(member.Key, TakeValue(unread, prefix + member.Key, member.Value)));
        var presentMembers = Members.Compact(new JsonObject(members));
        return presentMembers.Count > 0 ? presentMembers : null;
    }

    // An empty list is sent as its name without a value.
    private static JsonArray? TakeItems(Dictionary<string, string> unread, string name, Shape shape)
    {
        JsonArray items = [];
        while (TakeValue(unread, $"{name}.member.{items.Count + 1}", shape) is { } item)
        {
            items.Add(item);
        }

        if (items.Count == 0 && unread.GetValueOrDefault(name) is "")
        {
            unread.Remove(name);
            return items;
        }

        return items.Count > 0 ? items : null;
    }

    private static AwsException Invalid(string message) => new("ValidationError", message);
}
