using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Strongroom.Client;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>
/// Limits how long data protection waits for the HSMs. ASP.NET tries a key eleven times before the application listens, so the usual time
/// limit would delay a start during an outage by minutes.
/// </summary>
internal sealed class ProtectionCalls(IServiceProvider services)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);

    // Longer than ASP.NET's pauses between its attempts together.
    private static readonly TimeSpan PauseAfterOutage = TimeSpan.FromSeconds(3);

    private volatile Outage? _outage;

    /// <summary>Blocks without needing a thread of the pool.</summary>
    public byte[] Run(Func<HsmKeyStore, CancellationToken, Task<HsmAesGcm>> find, Func<HsmAesGcm, CancellationToken, Task<byte[]>> use)
    {
        if (_outage is { } recent && Stopwatch.GetElapsedTime(recent.Seen) < PauseAfterOutage)
        {
            throw new HsmKeyUnavailableException(recent.Message);
        }

        using var deadline = new CancellationTokenSource(AnswerWithin);
        try
        {
            var key = find(services.GetRequiredService<HsmKeyStore>(), deadline.Token).GetAwaiter().GetResult();
            return use(key, deadline.Token).GetAwaiter().GetResult();
        }
        catch (Exception failed) when (failed is OperationCanceledException or HsmUnreachableException or HsmKeyUnavailableException)
        {
            var message = failed is OperationCanceledException ? $"No HSM has answered within {AnswerWithin.TotalSeconds} s." : failed.Message;
            _outage = new(Stopwatch.GetTimestamp(), message);
            throw new HsmKeyUnavailableException(message, failed);
        }
    }

    private sealed record Outage(long Seen, string Message);
}
