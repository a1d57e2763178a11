namespace Strongroom.Aws.Clients;

/// <summary>Address of a KMS and the credentials to use it.</summary>
/// <param name="Authorities">PEM file with the CAs that may certify the endpoint. Null: the CAs that this machine trusts.</param>
public sealed record KmsAccess(Uri Endpoint, string Region, string AccessKeyId, string Secret, string? SessionToken, string? Authorities)
{
    /// <summary>Reads the environment variables that AWS's own clients also read.</summary>
    /// <exception cref="KmsClientException">A variable is missing.</exception>
    public static KmsAccess Read(Func<string, string?> variable)
    {
        var endpoint = Required("AWS_ENDPOINT_URL_KMS", "AWS_ENDPOINT_URL");
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http"))
        {
            throw new KmsClientException($"AWS_ENDPOINT_URL is not a URL: {endpoint}");
        }

        var region = Required("AWS_REGION", "AWS_DEFAULT_REGION");
        var keyId = Required("AWS_ACCESS_KEY_ID");
        return new KmsAccess(url, region, keyId, Required("AWS_SECRET_ACCESS_KEY"), Optional("AWS_SESSION_TOKEN"), Optional("AWS_CA_BUNDLE"));

        string Required(params string[] names) =>
            names.Select(Optional).FirstOrDefault(value => value is not null)
            ?? throw new KmsClientException(
                $"{names[^1]} is not set, but is needed to connect to the KMS.",
                ". DIR/env sets it for the deployment in DIR. With sudo, use --preserve-env."
            );

        string? Optional(string name) => variable(name) is { Length: > 0 } value ? value : null;
    }
}
