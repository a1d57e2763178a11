using System.Net;
using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>
/// Resolves host names. A look-up continues when its callers stop waiting, and its answer is kept. So a caller with a short time limit
/// succeeds at a later attempt, even if every look-up is slow. Thread-safe.
/// </summary>
internal sealed class HostNames(Func<string, Task<IPAddress[]>> resolve)
{
    // A name server that is silent costs 5 s (resolv.conf(5)), and a host has up to three.
    private static readonly TimeSpan LookUpTimeout = TimeSpan.FromSeconds(15);

    // How long a caller waits for a new answer if there is an earlier one.
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromMilliseconds(100);

    // Guards both dictionaries. The names come from settings, so there are few.
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<IPAddress[]>> _lookUps = [];
    private readonly Dictionary<string, IPAddress[]> _answers = [];

    /// <summary>Looks the name up. Returns the last answer if the name servers are slow or fail.</summary>
    /// <exception cref="SocketException">The name does not exist, or was never resolved and the look-up has failed.</exception>
    public async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var address))
        {
            return [address];
        }

        var lookUp = StartLookUp(host);
        try
        {
            var limit = LastAnswer(host) is null ? LookUpTimeout : RefreshTimeout;
            return await lookUp.WaitAsync(limit, cancel).ConfigureAwait(false);
        }
        catch (Exception failed) when (failed is SocketException or TimeoutException)
        {
            var error = (failed as SocketException)?.SocketErrorCode ?? SocketError.TryAgain;
            var cause = failed is SocketException ? failed.Message : $"no answer within {LookUpTimeout.TotalSeconds:0} s";
            return LastAnswer(host) ?? throw new SocketException((int)error, $"the name {host} can't be resolved: {cause}");
        }
    }

    /// <summary>Starts a look-up, unless one is running.</summary>
    public Task<IPAddress[]> StartLookUp(string host)
    {
        lock (_gate)
        {
            if (!_lookUps.TryGetValue(host, out var previous) || previous.IsCompleted)
            {
                _lookUps[host] = Task.Run(() => LookUpAsync(host));
            }

            return _lookUps[host];
        }
    }

    /// <summary>Whether connections to this host are waiting for a look-up.</summary>
    public bool IsAwaited(string host)
    {
        lock (_gate)
        {
            return !_answers.ContainsKey(host) && _lookUps.GetValueOrDefault(host) is { IsCompleted: false };
        }
    }

    private IPAddress[]? LastAnswer(string host)
    {
        lock (_gate)
        {
            return _answers.GetValueOrDefault(host);
        }
    }

    private async Task<IPAddress[]> LookUpAsync(string host)
    {
        try
        {
            var addresses = await resolve(host).ConfigureAwait(false);
            if (addresses is [])
            {
                throw new SocketException((int)SocketError.NoData);
            }

            lock (_gate)
            {
                return _answers[host] = addresses;
            }
        }
        catch (SocketException failed) when (failed.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            // The old address may belong to another host now.
            lock (_gate)
            {
                _answers.Remove(host);
            }

            throw;
        }
    }
}
