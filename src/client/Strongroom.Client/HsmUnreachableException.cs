namespace Strongroom.Client;

/// <summary>
/// No answer arrived, because the HSM was not reached or the connection broke. If <see cref="MayHaveTakenEffect"/> is true, the request may
/// or may not have been executed.
/// </summary>
public sealed class HsmUnreachableException(string message, bool mayHaveTakenEffect, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>True if the request had been sent before the connection broke.</summary>
    public bool MayHaveTakenEffect { get; } = mayHaveTakenEffect;

    /// <summary>
    /// True if an HSM asked for a client certificate and then closed the connection. Set only with
    /// <see cref="HsmClientOptions.StopsWhenCertificateIsRefused"/>.
    /// </summary>
    public bool IsCertificateRefused { get; init; }

    internal bool IsCertificateExpired { get; init; }
}
