namespace Strongroom.Aws;

/// <summary>An error that the client receives.</summary>
/// <param name="code">The error code from the API's model, such as CloudHsmResourceNotFoundException.</param>
/// <param name="message">The cause, in AWS's words if they are known.</param>
public sealed class AwsException(string code, string message) : Exception(message)
{
    /// <summary>The code with which STS and the CloudHSM API ask a client to retry. Its HTTP status is 503.</summary>
    public const string Unavailable = "ServiceUnavailable";

    public string Code { get; } = code;

    /// <summary>Whether the API has logged the refused call itself.</summary>
    public bool IsLogged { get; set; }

    /// <summary>The cause without AWS's words around it. Null if the message has only the cause.</summary>
    public string? Cause { get; init; }
}
