using Microsoft.AspNetCore.Http;
using Strongroom.Aws;

namespace Strongroom.Vault;

/// <summary>An error in the form that Vault's clients expect: a status and a list of texts.</summary>
internal sealed class VaultRefusal(int status, string message) : Exception(message)
{
    public int Status => status;

    public static VaultRefusal NotFound => new(StatusCodes.Status404NotFound, "no handler for this route, or nothing there");

    public static VaultRefusal Of(AwsException refusal)
    {
        var httpStatus = refusal.Code switch
        {
            "AccessDeniedException" => StatusCodes.Status403Forbidden,
            "NotFoundException" => StatusCodes.Status404NotFound,
            "ThrottlingException" => StatusCodes.Status429TooManyRequests,
            "KeyUnavailableException" or "KMSInternalException" or "DependencyTimeoutException" => StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status400BadRequest,
        };
        return new(httpStatus, refusal.Message.Length > 0 ? refusal.Message : refusal.Code);
    }
}
