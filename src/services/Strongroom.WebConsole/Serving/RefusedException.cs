namespace Strongroom.WebConsole.Serving;

/// <summary>A refusal that the person sees.</summary>
/// <param name="message">The cause, in the words of the service that refused.</param>
/// <param name="code">The service's error code. Empty if the console itself found a mistake in the form.</param>
/// <param name="request">The request's id in the trail. Empty if it has none.</param>
internal sealed class RefusedException(string message, string code = "", string request = "") : Exception(message)
{
    public string Code { get; } = code;

    public string Request { get; } = request;

    /// <summary>True if the person lacks a permission. False for an outage or wrong input.</summary>
    public bool IsDenial => Code == "AccessDeniedException";

    /// <summary>True if the question got no answer. A missing permission, a missing thing and wrong input are answers.</summary>
    public bool IsOutage =>
        !IsDenial
        && Code
            is not (
                "NotFoundException"
                or "ValidationException"
                or "InvalidArnException"
                or "UnknownOperationException"
                or "UnsupportedOperationException"
                or "KMSInvalidStateException"
            );
}
