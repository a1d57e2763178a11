using System.ComponentModel;
using System.Security.Authentication;

namespace Strongroom.Client.Connections;

/// <summary>Explains what a system needs for TLS 1.3. .NET uses the TLS of the system, whose own errors do not name the cause.</summary>
internal static class Tls13Support
{
    private const int WindowsServer2022 = 20348;
    private const int AlgorithmMismatch = unchecked((int)0x80090331); // SEC_E_ALGORITHM_MISMATCH

    /// <exception cref="PlatformNotSupportedException">This version of Windows has no TLS 1.3.</exception>
    public static void CheckWindowsVersion()
    {
        if (OperatingSystem.IsWindows() && !OperatingSystem.IsWindowsVersionAtLeast(10, 0, WindowsServer2022))
        {
            throw new PlatformNotSupportedException(
                $"The HSMs require TLS 1.3, which Windows {Environment.OSVersion.Version} does not have. Use Windows Server 2022, Windows 11 or later."
            );
        }
    }

    /// <summary>Returns the exception for a connection that has failed.</summary>
    public static Exception Explain(string hsm, Exception failure) =>
        failure.GetBaseException() switch
        {
            // The switch changes TLS for the whole process, so a library must not set it.
            PlatformNotSupportedException => new PlatformNotSupportedException(
                "The HSMs require TLS 1.3, which .NET can't use in this process. "
                    + $"On macOS, start the program with DOTNET_SYSTEM_NET_SECURITY_USENETWORKFRAMEWORK=1. Cause: {failure.GetBaseException().Message}",
                failure
            ),

            // A wrong server can cause this too, so the other HSMs are still tried.
            Win32Exception { NativeErrorCode: AlgorithmMismatch } => new HsmUnreachableException(
                $"{hsm}: no common TLS version or cipher suite. Enable TLS 1.3 for clients in the Schannel settings of Windows",
                mayHaveTakenEffect: false,
                failure
            ),
            Win32Exception cause when failure is AuthenticationException => new HsmUnreachableException(
                $"{hsm}: the TLS 1.3 handshake failed: {cause.Message}",
                mayHaveTakenEffect: false,
                failure
            ),
            _ when failure is OperationCanceledException => new HsmUnreachableException($"{hsm}: no answer in time", mayHaveTakenEffect: false, failure),
            _ => new HsmUnreachableException($"{hsm}: {failure.Message}", mayHaveTakenEffect: false, failure),
        };
}
