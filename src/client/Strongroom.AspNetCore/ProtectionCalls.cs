using Microsoft.Extensions.DependencyInjection;
using Strongroom.Client;
using Strongroom.Client.Keys;

namespace Strongroom.AspNetCore;

/// <summary>
/// Limits how long data protection waits for the HSMs. ASP.NET tries a key eleven times, also before the application listens, and its
/// requests wait for each other. So after one failure, calls fail at once until a check in the background has succeeded.
/// </summary>
internal sealed class ProtectionCalls(IServiceProvider services)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CheckWithin = TimeSpan.FromSeconds(1);

    private volatile Outage? _outage;

    /// <summary>Starts a call to the HSMs and blocks until it ends, without needing a thread of the pool.</summary>
    /// <exception cref="HsmKeyUnavailableException">No HSM serves, or the user can't log in.</exception>
    public T Run<T>(Func<HsmKeyStore, CancellationToken, Task<T>> startCall)
    {
        var keys = services.GetRequiredService<HsmKeyStore>();
        RequireNoOutage(keys);
        using var deadline = new CancellationTokenSource();
        try
        {
            // Wait here instead of using CancelAfter, whose timer would need a thread of the pool.
            var call = startCall(keys, deadline.Token);
            var hasTimedOut = Task.WaitAny([call], AnswerWithin) < 0;
            if (hasTimedOut)
            {
                deadline.Cancel();
            }

            return call.GetAwaiter().GetResult();
        }
        catch (Exception failed)
            when (failed is OperationCanceledException or HsmUnreachableException or HsmRefusedException or HsmNotTrustedException or HsmKeyUnavailableException
            )
        {
            var message = failed is OperationCanceledException ? $"No HSM has answered within {AnswerWithin.TotalSeconds} s." : failed.Message;
            _outage = new(message, keys.CheckAsync()); // RequireNoOutage uses this check to detect the recovery.
            throw new HsmKeyUnavailableException(message, failed);
        }
    }

    // Throws during an outage. If the last background check has failed, starts a new one and waits briefly for it.
    private void RequireNoOutage(HsmKeyStore keys)
    {
        var outage = _outage;
        if (outage?.Check.Exception?.InnerException is { } failed)
        {
            outage = new(failed.Message, keys.CheckAsync());
            _outage = outage;
            Task.WaitAny([outage.Check], CheckWithin);
        }

        if (outage is { Check.IsCompletedSuccessfully: false })
        {
            throw new HsmKeyUnavailableException(outage.Message);
        }
    }

    private sealed record Outage(string Message, Task Check);
}
