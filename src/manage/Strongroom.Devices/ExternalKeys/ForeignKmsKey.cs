using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Deployment.Setup;

namespace Strongroom.Devices.ExternalKeys;

/// <summary>A symmetric key in AWS's KMS or in another deployment's. Endpoint and credentials come only from the file of variables.</summary>
internal sealed class ForeignKmsKey(KeyUse use) : IExternalKey
{
    private const string Endpoint = "AWS_ENDPOINT_URL";
    private const string KeyId = "AWS_ACCESS_KEY_ID";
    private const string Secret = "AWS_SECRET_ACCESS_KEY";
    private const string Authorities = "AWS_CA_BUNDLE";

    public Task<byte[]> WrapAsync(byte[] secret, CancellationToken cancel) => CallAsync("Encrypt", "Plaintext", secret, "CiphertextBlob", cancel);

    public Task<byte[]> UnwrapAsync(byte[] wrapped, CancellationToken cancel) => CallAsync("Decrypt", "CiphertextBlob", wrapped, "Plaintext", cancel);

    private async Task<byte[]> CallAsync(string operation, string inputMember, byte[] value, string outputMember, CancellationToken cancel)
    {
        var access = ReadAccess();
        if (use.IsTrial && OwnKeyServices.HasKms(use.Layout, access.Endpoint, access.AccessKeyId))
        {
            throw new RefusalException(
                "The access key or endpoint belongs to this deployment, which can't unseal itself.",
                "Use AWS's KMS or another deployment."
            );
        }

        using var kms = new KmsConnection(access, retries: KmsRetries.Transient);
        var request = new JsonObject
        {
            ["KeyId"] = use.Key,
            [inputMember] = Convert.ToBase64String(value),
            ["EncryptionContext"] = new JsonObject { ["strongroom:hsm"] = use.Hsm },
        };
        var reply = await kms.CallJsonAsync(operation, request, cancel);
        var answer = $"{reply[outputMember]}";
        return answer is ""
            ? throw new RefusalException($"The answer of {access.Endpoint} has no {outputMember}.", $"Check {Endpoint}.")
            : Convert.FromBase64String(answer);
    }

    private KmsAccess ReadAccess()
    {
        // An alias could later name another key.
        if (use.Key.Split(':') is not ["arn", _, "kms", { Length: > 0 } region, _, var resource] || !resource.StartsWith("key/", StringComparison.Ordinal))
        {
            throw new RefusalException("--external-key must be a key's ARN, not an alias or an id.", "Write arn:aws:kms:REGION:ACCOUNT:key/ID.");
        }

        const string Remedy = $"Give --external-key-env a file with {Endpoint}, {KeyId}, {Secret}, and optionally {Authorities}.";
        var variables = use.ReadVariables();
        if (variables.Keys.Except([Endpoint, KeyId, Secret, Authorities]).FirstOrDefault() is { } other)
        {
            throw new RefusalException($"The variable {other} is not supported.", Remedy);
        }

        if (!Uri.TryCreate(Required(Endpoint), UriKind.Absolute, out var url) || url is not { Scheme: "https", UserInfo: "" })
        {
            throw new RefusalException($"{Endpoint} must have the form https://HOST, because the answers contain the HSM's secret.");
        }

        var keyId = Required(KeyId);
        var secret = Required(Secret);
        var caFile = variables.TryGetValue(Authorities, out var file) ? use.RequireVisible(file) : null;
        return new(url, region, keyId, secret, SessionToken: null, caFile);

        string Required(string name) => variables.GetValueOrDefault(name) ?? throw new RefusalException($"{name} is missing.", Remedy);
    }
}
