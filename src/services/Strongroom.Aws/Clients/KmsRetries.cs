namespace Strongroom.Aws.Clients;

/// <summary>When a <see cref="KmsConnection"/> repeats a request that has failed.</summary>
/// <param name="FirstPause">The pause before the second attempt. It doubles for each further attempt.</param>
/// <param name="HasJitter">Whether each pause is randomly shortened by up to half, so that machines that start together do not retry together.</param>
public sealed record KmsRetries(int Attempts, TimeSpan FirstPause, bool HasJitter, Func<KmsClientException, bool> AppliesTo)
{
    /// <summary>The standard retry mode of AWS's SDKs. Use it only for requests that can safely run twice.</summary>
    public static KmsRetries Transient { get; } = new(3, TimeSpan.FromSeconds(1), HasJitter: true, failed => failed.IsTransient);

    /// <summary>Safe for all requests, because a throttled request has had no effect.</summary>
    public static KmsRetries Throttled { get; } = new(8, TimeSpan.FromMilliseconds(200), HasJitter: false, failed => failed.Code == "ThrottlingException");
}
