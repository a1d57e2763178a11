using System.Text.Json.Serialization;

namespace Strongroom.Aws.Records;

/// <summary>A text that applies to all machines.</summary>
public sealed record Setting(string Name, string Value)
{
    /// <summary>The CA of all endpoints: its certificate and private key in PEM.</summary>
    public const string EndpointAuthority = "endpoint-authority";

    /// <summary>Names that each endpoint adds to its certificate, separated by commas.</summary>
    public const string EndpointNames = "endpoint-names";

    /// <summary>The origins of the web pages that may call the endpoints, separated by commas.</summary>
    public const string EndpointOrigins = "endpoint-origins";

    /// <summary>The addresses and networks of load balancers that use the PROXY protocol, separated by commas.</summary>
    public const string Proxies = "proxies";

    /// <summary>The reverse proxies that a command is adding to its machine's console, separated by commas. It exists only during that command.</summary>
    public const string NewConsoleProxies = "new-console-proxies";

    /// <summary>During the upgrade from 0.1: the last identities that this machine had in common with the others. It is never in the KMS's store.</summary>
    public const string CommonIdentities = "common-identities";

    public static RecordKind<Setting> Kind { get; } = new("settings", SettingJson.Default.Setting, setting => setting.Name);

    public static string? Read(RecordSet records, string name) => records.Find(Kind, name)?.Value;

    /// <param name="value">Null deletes the setting.</param>
    public static RecordSet Write(RecordSet records, string name, string? value) =>
        value is null ? records.Without(Kind, setting => setting.Name == name) : records.With(Kind, new Setting(name, value));

    // The default implementation would print the value, which may be secret.
    public override string ToString() => Name;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Setting))]
[JsonSerializable(typeof(ServiceSettings))]
internal sealed partial class SettingJson : JsonSerializerContext;
