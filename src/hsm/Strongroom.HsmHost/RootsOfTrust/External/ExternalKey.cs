using System.Text.Json.Serialization;

namespace Strongroom.HsmHost.RootsOfTrust.External;

/// <summary>Names a key in a device or in another KMS. It contains nothing secret.</summary>
/// <param name="Name">A PKCS#11 URI or an ARN.</param>
/// <param name="VariablesFile">The absolute path of the file with the module's settings or the KMS's credentials. Null if there is none.</param>
internal sealed record ExternalKey(string Name, string? VariablesFile)
{
    private const int MaxNameLength = 512;
    private const int MaxPathLength = 200;

    /// <summary>The name for messages, without the paths of a URI.</summary>
    [JsonIgnore]
    public string ShortName => string.Concat(Name.Split('?')[0].Take(MaxPathLength));

    /// <summary>Returns why the key must not be stored or logged, or null. The process that uses the key checks the rest.</summary>
    public string? FindFault()
    {
        if (Name.Contains("pin-value", StringComparison.OrdinalIgnoreCase))
        {
            return "pin-value is not supported, because the URI is not secret. Write the PIN into a file, and name it with pin-source";
        }

        if (!IsPrintableAscii(Name, MaxNameLength))
        {
            return $"--external-key must have 1 to {MaxNameLength} printable ASCII characters. Write others as %XX";
        }

        if (VariablesFile is { } file && !(IsPrintableAscii(file, MaxPathLength) && file[0] == '/'))
        {
            return $"--external-key-env must be a path of 1 to {MaxPathLength} printable ASCII characters";
        }

        return null;
    }

    /// <summary>Whether another Strongroom may have the key. An ARN may, unless its endpoint is at AWS.</summary>
    public bool MayBeInDeployment() =>
        Name.StartsWith("arn:", StringComparison.Ordinal)
            ? !File.Exists(VariablesFile) || !File.ReadLines(VariablesFile).Any(IsEndpointOfAws)
            : Name.Contains("libstrongroom_pkcs11", StringComparison.Ordinal);

    public override string ToString() => VariablesFile is null ? Name : $"{Name} with the variables in {VariablesFile}";

    // Matches lines such as AWS_ENDPOINT_URL=https://kms.eu-west-1.amazonaws.com, also for FIPS and VPC endpoints.
    private static bool IsEndpointOfAws(string line)
    {
        var parts = line.Trim().TrimEnd('/').Split('=', '/', '.');
        var isRegional = parts is [.., "kms" or "kms-fips", _, "amazonaws", "com"];
        var isVpc = parts is [.., "kms", _, "vpce", "amazonaws", "com"];
        return parts[0] == "AWS_ENDPOINT_URL" && (isRegional || isVpc);
    }

    private static bool IsPrintableAscii(string text, int maxLength) =>
        text.Length > 0 && text.Length <= maxLength && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');
}
