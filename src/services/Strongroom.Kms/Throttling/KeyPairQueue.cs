namespace Strongroom.Kms.Throttling;

/// <summary>Limits the calls of one server that wait for an RSA key pair. A longer queue would outlast the clients' time limits.</summary>
internal sealed class KeyPairQueue
{
    public const int MaxLength = 32;

    private int _length;

    /// <exception cref="AwsException">ThrottlingException: the queue is full. Clients retry by themselves.</exception>
    public async Task<T> RunAsync<T>(string spec, Func<Task<T>> generate)
    {
        if (!spec.StartsWith("RSA_", StringComparison.Ordinal))
        {
            return await generate();
        }

        try
        {
            return Interlocked.Increment(ref _length) <= MaxLength
                ? await generate()
                : throw new AwsException("ThrottlingException", $"{MaxLength} calls already wait for an RSA key pair. Reduce the frequency of your calls.");
        }
        finally
        {
            Interlocked.Decrement(ref _length);
        }
    }
}
