namespace Strongroom.Kms;

/// <summary>The errors of the KMS API, with the messages of AWS.</summary>
internal static class KmsErrors
{
    public const string UnavailableCode = "KeyUnavailableException";

    private const string RetryAdvice = ". You can retry the request.";

    public static AwsException DryRun => new("DryRunOperationException", "The request would have succeeded, but the DryRun option is set.");

    public static AwsException InvalidCiphertext => new("InvalidCiphertextException", message: "");

    public static AwsException IncorrectKey =>
        new("IncorrectKeyException", "The key ID in the request does not identify a CMK that can perform this operation.");

    /// <summary>The HSMs do not answer. Clients retry by themselves.</summary>
    public static AwsException Unavailable(string cause) =>
        new(UnavailableCode, $"The request was rejected because the key was not available: {cause}{RetryAdvice}") { Cause = cause };

    public static AwsException Internal(string cause) =>
        new("KMSInternalException", $"The request was rejected because an internal exception occurred: {cause}{RetryAdvice}") { Cause = cause };

    /// <summary>Returns only the cause of <see cref="Unavailable"/> and <see cref="Internal"/>, for messages that are not answers of the KMS API.</summary>
    public static string CauseOf(Exception failed) => (failed as AwsException)?.Cause ?? failed.Message;

    public static AwsException Invalid(string message) => new("ValidationException", message);

    public static AwsException NotFound(string message) => new("NotFoundException", message);

    /// <param name="key">The key's ARN or id.</param>
    public static AwsException NoKey(string key) => NotFound($"Key '{key}' does not exist");

    public static AwsException AlreadyExists(string message) => new("AlreadyExistsException", message);

    public static AwsException InvalidState(string message) => new("KMSInvalidStateException", message);

    public static AwsException KeyInState(string arn, string state) => InvalidState($"{arn} is {state}.");

    public static AwsException NothingToRotateTo(string arn) => InvalidState($"No available key material pending rotation for the key: {arn}.");

    public static AwsException Unsupported(string message) => new("UnsupportedOperationException", message);

    public static AwsException WrongOrigin(string arn, string origin) => Unsupported($"{arn} origin is {origin} which is not valid for this operation.");

    /// <summary>The key belongs to a service and has the alias alias/aws/SERVICE.</summary>
    public static AwsException ManagedByService(string arn) => Unsupported($"{arn} is managed by a service and can't be changed or deleted.");

    public static AwsException NotPrimary(string arn) => Unsupported($"{arn} is not a multi-region primary key.");

    public static AwsException WrongUsage(string arn, string usage, string operation) =>
        new("InvalidKeyUsageException", $"{arn} key usage is {usage} which is not valid for {operation}.");

    public static AwsException WrongAlgorithm(string algorithm, string spec) =>
        new("InvalidKeyUsageException", $"Algorithm {algorithm} is incompatible with key spec {spec}.");

    public static AwsException LimitExceeded(string message) => new("LimitExceededException", message);

    public static AwsException InvalidTag(string message) => new("TagException", message);

    public static AwsException MalformedPolicy(string message) => new("MalformedPolicyDocumentException", message);
}
