namespace Strongroom.CloudHsmApi;

internal static class Refusal
{
    /// <summary>The request is invalid, or is not allowed in the current state.</summary>
    public static AwsException Invalid(string message) => new("CloudHsmInvalidRequestException", message);

    /// <summary>The resource does not exist, or belongs to another account.</summary>
    public static AwsException NotFound(string kind, string id) => new("CloudHsmResourceNotFoundException", $"{kind} {id} not found.");

    public static AwsException Tag(string message) => new("CloudHsmTagException", message);

    public static AwsException Limit(string message) => new("CloudHsmResourceLimitExceededException", message);
}
