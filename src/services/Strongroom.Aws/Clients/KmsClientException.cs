namespace Strongroom.Aws.Clients;

/// <summary>A request to a KMS failed for a reason that the user can correct.</summary>
/// <param name="remedy">The next step. Null if the message is sufficient.</param>
public sealed class KmsClientException(string message, string? remedy = null) : Exception(message)
{
    public string? Remedy { get; } = remedy;

    /// <summary>Whether the same request may succeed a moment later. AWS's SDKs retry after such failures.</summary>
    public bool IsTransient { get; init; }
}
