namespace Strongroom.HsmHost.Lifecycle;

/// <summary>The request is not possible in the current state of the HSM.</summary>
public sealed class NotNowException(string message) : Exception(message)
{
    public CauseCode Code { get; init; }
}
