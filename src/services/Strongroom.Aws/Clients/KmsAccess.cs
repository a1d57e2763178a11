namespace Strongroom.Aws.Clients;

/// <summary>Address of a KMS and the credentials to use it.</summary>
/// <param name="Region">The region to sign requests for.</param>
/// <param name="SessionToken">The token of a role's session, or null.</param>
/// <param name="Authorities">PEM file with the CAs that may certify the endpoint. Null: the CAs that this machine trusts.</param>
public sealed record KmsAccess(Uri Endpoint, string Region, string AccessKeyId, string Secret, string? SessionToken, string? Authorities)
{
    /// <summary>Reads the environment variables that AWS's own clients also read.</summary>
    /// <param name="variable">Returns the value of a variable.</param>
    /// <exception cref="KmsClientException">A variable is missing.</exception>
    public static KmsAccess Read(Func<string, string?> variable)
    {
        ArgumentNullException.ThrowIfNull(variable);
        var endpoint = Find("AWS_ENDPOINT_URL_KMS", "AWS_ENDPOINT_URL");
        return new KmsAccess(
            Uri.TryCreate(endpoint, UriKind.Absolute, out var url) && url.Scheme is "https" or "http"
                ? url
                : throw new KmsClientException($"AWS_ENDPOINT_URL is not a URL: {endpoint}"),
            Find("AWS_REGION", "AWS_DEFAULT_REGION"),
            Find("AWS_ACCESS_KEY_ID"),
            Find("AWS_SECRET_ACCESS_KEY"),
            Optional("AWS_SESSION_TOKEN"),
            Optional("AWS_CA_BUNDLE")
        );

        string Find(params string[] names) =>
            names.Select(Optional).FirstOrDefault(value => value is not null)
            ?? throw new KmsClientException(
                $"{names[^1]} is not set, but is needed to connect to the KMS.",
                ". DIR/env sets it for the deployment in DIR. With sudo, use --preserve-env."
            );

        string? Optional(string name) => variable(name) is { Length: > 0 } value ? value : null;
    }
}
