namespace Strongroom.Kmip;

/// <summary>The owner of clients and objects. It authorises, runs and logs each request.</summary>
public interface IKmipService : IAwsApi
{
    /// <summary>Waits a few seconds for a service that is starting.</summary>
    /// <exception cref="AwsException">The service does not serve.</exception>
    Task RequireServingAsync(CancellationToken cancel);

    /// <summary>Returns why a certificate is refused, or else null.</summary>
    string? FindCertificateRefusal(string fingerprint);

    /// <returns>The payload of the response.</returns>
    /// <exception cref="AwsException">The request is refused.</exception>
    Task<Ttlv> AnswerAsync(KmipRequest request, UserCalls users, CancellationToken cancel);
}
