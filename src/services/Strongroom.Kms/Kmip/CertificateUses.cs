using System.Collections.Concurrent;

namespace Strongroom.Kms.Kmip;

/// <summary>Stores when each client's certificate was last used, so that operators see whether a renewal has reached the client.</summary>
internal sealed class CertificateUses(RecordStore records)
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // The time of the last attempt to write, by fingerprint. Otherwise a failing store would delay every request.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _attempts = new();

    /// <summary>Stores the time of this use, at most once an hour for each certificate.</summary>
    public async Task RecordUseAsync(KmipCall call)
    {
        var fingerprint = call.Request.Peer.Fingerprint;
        bool IsRecent(DateTimeOffset? time) => (call.Now - time)?.Duration() < WriteInterval;
        if (IsRecent(call.Client.Certificate(fingerprint)!.LastUsed) || IsRecent(_attempts.GetValueOrDefault(fingerprint)))
        {
            return;
        }

        _attempts[fingerprint] = call.Now;
        using var limit = new CancellationTokenSource(MaxWait);
        try
        {
            await records.ChangeUnderLockAsync(ClientManagement.LockName, set => PutUse(set, call), limit.Token);
        }
        catch (Exception unwritten) when (unwritten is AwsException or OperationCanceledException)
        {
            // A full store must not keep a database from starting.
        }
    }

    private static void PutUse(ChangeSet set, KmipCall call)
    {
        if (set.KmipClient(call.Client.Path) is { } client)
        {
            var certificates = Array.ConvertAll(client.Certificates, certificate =>
                certificate.Fingerprint == call.Request.Peer.Fingerprint ? certificate with { LastUsed = call.Now } : certificate
            );
            set.Put(client with { Certificates = certificates });
        }
    }
}
