using System.Security.Authentication;

namespace Strongroom.Files;

/// <summary>Finds the reason in the exception of a failed connection or HTTP request.</summary>
public static class ConnectionFault
{
    /// <summary>Returns the message of the cause. .NET 11 wraps a refused certificate in a second exception.</summary>
    public static string Describe(Exception failure)
    {
        var cause = failure.InnerException ?? failure;
        while (cause is AuthenticationException { InnerException: AuthenticationException inner })
        {
            cause = inner;
        }

        return cause.Message;
    }
}
