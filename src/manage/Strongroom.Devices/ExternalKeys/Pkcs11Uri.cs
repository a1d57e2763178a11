using System.Net;
using System.Text;
using Strongroom.Devices.Pkcs11;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>A PKCS#11 URI (RFC 7512) that names a private key, its module, and the file with its PIN.</summary>
internal sealed class Pkcs11Uri
{
    private const string Scheme = "pkcs11:";
    private const string Example = "Example: 'pkcs11:token=LABEL;id=%01?module-path=/usr/lib/MODULE.so&pin-source=/etc/strongroom/pin'";
    private readonly Dictionary<string, byte[]> _values = [];

    /// <exception cref="RefusalException">The URI is invalid, or has an attribute that would be ignored.</exception>
    public Pkcs11Uri(string text)
    {
        var parts = text.StartsWith(Scheme, StringComparison.Ordinal) ? text[Scheme.Length..].Split('?', 2) : throw Invalid($"must begin with {Scheme}");
        ParseAttributes(parts[0], ';', ["token", "serial", "manufacturer", "model", "object", "id", "type"]);
        ParseAttributes(parts.ElementAtOrDefault(1) ?? "", '&', ["module-path", "pin-source"]);

        // Without this, the PIN would be sent to any token that somebody plugs in.
        RequireEither("token", "serial");
        RequireEither("id", "object");
        if (FindText("type") is not (null or "private"))
        {
            throw Invalid("must have type=private, or no type");
        }

        Module = FindText("module-path") is ['/', ..] module ? module : throw Invalid("needs module-path with an absolute path");
        PinFile = FindText("pin-source") switch
        {
            ['/', ..] path => path,
            { } url when url.StartsWith("file:/", StringComparison.Ordinal) => "/" + url["file:".Length..].TrimStart('/'),
            _ => throw Invalid("needs pin-source with the absolute path of a file"),
        };
    }

    public string Module { get; }

    public string PinFile { get; }

    public bool Matches(PresentToken token) =>
        IsAbsentOrEqual("token", token.Label)
        && IsAbsentOrEqual("serial", token.Serial)
        && IsAbsentOrEqual("manufacturer", token.Manufacturer)
        && IsAbsentOrEqual("model", token.Model);

    /// <summary>Returns the template that finds the private key.</summary>
    public ObjectAttributes ToTemplate()
    {
        var template = ObjectAttributes.Of(Ck.Class.PrivateKey);
        template = _values.TryGetValue("id", out var id) ? template.Set(Ck.Attribute.Id, id) : template;
        return _values.TryGetValue("object", out var label) ? template.Set(Ck.Attribute.Label, label) : template;
    }

    private static RefusalException Invalid(string fault) => new($"The URI in --external-key {fault}.", Example);

    private void RequireEither(string first, string second)
    {
        if (!_values.ContainsKey(first) && !_values.ContainsKey(second))
        {
            throw Invalid($"needs {first} or {second}");
        }
    }

    private bool IsAbsentOrEqual(string name, string value) => !_values.ContainsKey(name) || FindText(name) == value;

    private string? FindText(string name) => _values.TryGetValue(name, out var value) ? Encoding.UTF8.GetString(value) : null;

    private void ParseAttributes(string part, char separator, string[] supported)
    {
        foreach (var pair in part.Split(separator, StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('=', 2)))
        {
            if (!supported.Contains(pair[0]))
            {
                throw Invalid($"has the attribute {pair[0]} where only these are supported: {string.Join(", ", supported)}");
            }

            // Escape +, because WebUtility would decode it as a space.
            var encoded = Encoding.UTF8.GetBytes(pair[^1].Replace("+", "%2B", StringComparison.Ordinal));
            var hasValue = pair is [_, not ""];
            if (!hasValue || !_values.TryAdd(pair[0], WebUtility.UrlDecodeToBytes(encoded, 0, encoded.Length)))
            {
                throw Invalid($"needs exactly one value for {pair[0]}");
            }
        }
    }
}
