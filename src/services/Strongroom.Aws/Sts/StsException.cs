using Microsoft.AspNetCore.Http;

namespace Strongroom.Aws.Sts;

/// <summary>A refusal of STS, with its error code and HTTP status.</summary>
internal sealed class StsException(string code, int status, string message) : Exception(message)
{
    public string Code { get; } = code;

    public int Status { get; } = status;

    /// <summary>The message for the trail, if it differs from the caller's.</summary>
    public string? Logged { get; private init; }

    public static StsException Denied(string message) => new("AccessDenied", StatusCodes.Status403Forbidden, message);

    /// <summary>Returns a refusal whose cause strangers must not learn.</summary>
    public static StsException WithHiddenCause(string code, int status, string message, string cause) =>
        new(code, status, $"{message}. The trail has the cause.") { Logged = $"{message}: {cause}" };
}
