using System.Net;

namespace Strongroom.Aws.Clients;

/// <summary>A request to a KMS failed for a reason that the user can correct.</summary>
/// <param name="remedy">The next step. Null if the message is sufficient.</param>
public sealed class KmsClientException(string message, string? remedy = null) : Exception(message)
{
    public string? Remedy { get; } = remedy;

    /// <summary>Whether the same request may succeed a moment later. AWS's SDKs retry after such failures.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The error code of the KMS's refusal, such as NotFoundException. Empty if the refusal has none, and null for all other failures.</summary>
    public string? Code { get; init; }

    /// <summary>The status of an answer that reports an error. Null for all other failures.</summary>
    public HttpStatusCode? Status { get; init; }

    /// <summary>Whether a KMS has received the request, and has answered with an error.</summary>
    public bool IsRefusal => Code is not null;

    public bool IsDenial => Code is "AccessDeniedException" or "AccessDenied";
}
