using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

// Signs the newest events about once a second, and stores the newest signed head in the cluster's store.
internal sealed class LogHeads(AuditOptions options, IAuditSigner signer, IAuditHeadKeeper keeper, LogWriter writer) : IDisposable
{
    private readonly SemaphoreSlim _signing = new(1);
    private volatile AuditHead? _newest;
    private volatile AuditHead? _storedHead = keeper.Newest;

    public AuditHead? Newest => _newest;

    /// <summary>The newest head in the cluster's store.</summary>
    public AuditHead? Kept => _storedHead;

    /// <summary>Signs a new head if there are new events. Returns the newest head.</summary>
    public async Task<AuditHead?> SignAsync(CancellationToken cancel)
    {
        await _signing.WaitAsync(cancel);
        using var releasedOnExit = new EnteredSemaphore(_signing);
        if (_newest?.Sequence != writer.LastSequence)
        {
            _newest = Sign();
        }

        return _newest;
    }

    /// <summary>Stores the newest head in the cluster's store. A failure is only reported as a notice.</summary>
    public async Task StoreNewestAsync(CancellationToken cancel)
    {
        if (_newest is not { } head || head == _storedHead)
        {
            return;
        }

        try
        {
            await keeper.KeepAsync(head, cancel);
            _storedHead = head;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A failure of the store must not affect the log. The next head is tried again. A metric shows how old the stored head is.
            options.Notice($"audit: the cluster's store did not store the log's head: {e.Message}");
        }
    }

    public void Dispose() => _signing.Dispose();

    // Signs the chain's present value, and writes the signature to the log as a head.
    private AuditHead Sign()
    {
        var mark = writer.WriteMark();
        var signature = signer.Sign(AuditHead.SignedBytes(options.Cluster, options.Hsm, writer.Reboot, mark.Sequence, mark.Chain, mark.Time));
        var head = new HeadRecord(mark.Sequence, mark.Time, mark.Chain, signature);
        writer.Append((to, _) => RecordWriter.Head(to, head));
        writer.Flush();
        return new AuditHead(options.Cluster, options.Hsm, writer.Reboot, mark.Sequence, mark.Chain, mark.Time, signature);
    }
}
