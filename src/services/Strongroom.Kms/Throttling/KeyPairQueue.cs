using System.Diagnostics.CodeAnalysis;

namespace Strongroom.Kms.Throttling;

/// <summary>Queues a server's RSA key generations, as an HSM would also run those of callers that gave up.</summary>
/// <remarks>Waiting calls are throttled before the clients' usual timeout of one minute.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class KeyPairQueue(TimeProvider time)
{
    public const int MaxLength = 32;

    public static readonly int MaxRunning = Math.Clamp(Environment.ProcessorCount, 4, MaxLength / 2);
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _slots = new(MaxRunning);
    private int _length;

    /// <exception cref="AwsException">ThrottlingException. Clients retry by themselves.</exception>
    public async Task<T> RunAsync<T>(string spec, Func<Task<T>> generate, CancellationToken cancel)
    {
        if (!spec.StartsWith("RSA_", StringComparison.Ordinal))
        {
            return await generate();
        }

        await EnterAsync(cancel);
        try
        {
            return await generate();
        }
        finally
        {
            Interlocked.Decrement(ref _length);
            _slots.Release();
        }
    }

    private static AwsException Throttled() => new("ThrottlingException", "Too many calls wait for an RSA key pair. Reduce the frequency of your calls.");

    private async Task EnterAsync(CancellationToken cancel)
    {
        if (Interlocked.Increment(ref _length) > MaxLength)
        {
            Interlocked.Decrement(ref _length);
            throw Throttled();
        }

        using var deadline = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancel);
        try
        {
            await _slots.WaitAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            Interlocked.Decrement(ref _length);
            cancel.ThrowIfCancellationRequested();
            throw Throttled();
        }
    }
}
