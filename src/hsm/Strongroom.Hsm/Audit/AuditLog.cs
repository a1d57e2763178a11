using System.Globalization;
using Strongroom.Audit;
using Strongroom.Audit.Following;
using Strongroom.Audit.Records;
using Strongroom.Files;

namespace Strongroom.Hsm.Audit;

/// <summary>
/// The HSM's audit log. Each operation appends an event when its result is known. Before any reply is sent, the events are written. So if
/// the HSM is killed, no client has seen the result of an operation that is not in the log.
/// All replies to one read share one write(2). A background loop signs heads, fsyncs the log, and compresses and deletes finished segments.
/// </summary>
public sealed class AuditLog : IAsyncDisposable
{
    private readonly AuditOptions _options;
    private readonly SegmentDirectory _directory;
    private readonly LogDamage _damage;
    private readonly LogWriter _writer;
    private readonly LogHeads _heads;
    private readonly LogReader _reader;
    private readonly RoomAlarms _alarms;
    private readonly RoomCuts _cuts;
    private readonly KeptChanges _keptChanges;
    private readonly GroupSync _sync;
    private readonly PassedTime _passed;
    private readonly SemaphoreSlim _wake = new(0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _maintenance;
    private readonly Lazy<Task<IReadOnlyDictionary<ulong, DateTimeOffset>>> _earlierGcmKeys;
    private Task _headStoring = Task.CompletedTask;
    private long _refused;

    private AuditLog(AuditOptions options, IAuditSigner signer, IAuditHeadKeeper keeper, SegmentDirectory directory)
    {
        _options = options;
        _directory = directory;
        _damage = new LogDamage(options.Notice);
        _passed = options.Passed ?? new PassedTime(path: null, options.Clock, BootClock.System);
        var storedHead = keeper.Newest;
        var recovery = LogRecovery.Read(options.Directory, storedHead);
        if (!recovery.StoppedCleanly)
        {
            directory.WriteNewestAgain();
        }

        directory.AddExistingSegments();
        _writer = new LogWriter(options, signer, directory, _damage, recovery, storedHead, () => _wake.Release());
        _heads = new LogHeads(options, signer, keeper, _writer);
        _reader = new LogReader(options.Directory, _writer);
        _alarms = new RoomAlarms(options, _writer);
        _cuts = new RoomCuts(options, directory, _writer);
        _keptChanges = new KeptChanges(options, signer, _writer);
        _sync = new GroupSync(_writer.MakeDurable);
        _earlierGcmKeys = new(() => Task.Run(() => EarlierGcmKeys.Read(options.Directory, _stop.Token)));
        LogUncleanStop(recovery, storedHead);
        _maintenance = Task.Run(MaintainAsync);
    }

    /// <summary>Opens the log of an HSM: recovers the log of the previous run, and starts a new segment.</summary>
    /// <exception cref="AuditFailedException">The log can't be opened; the HSM must not serve.</exception>
    public static async Task<AuditLog> OpenAsync(AuditOptions options, IAuditSigner signer, IAuditHeadKeeper keeper)
    {
        var directory = new SegmentDirectory(options);
        try
        {
            var log = new AuditLog(options, signer, keeper, directory);
            string? detail = options.Version.Length > 0 ? $"version {options.Version}" : null;
            await log.RecordAsync(AuditEvent.OfHsm(AuditOperation.Start, detail));
            return log;
        }
        catch
        {
            directory.Dispose();
            throw;
        }
    }

    public ulong LastSequence => _writer.LastSequence;

    /// <summary>Whether the log has space for all requests. Fast enough for each use of a key.</summary>
    public bool AdmitsOperations => _writer.AdmitsOperations;

    /// <summary>Returns the result of <see cref="EarlierGcmKeys.Read"/>. Only the first call reads the log.</summary>
    public Task<IReadOnlyDictionary<ulong, DateTimeOffset>> FindEarlierGcmKeysAsync() => _earlierGcmKeys.Value;

    /// <summary>
    /// Completes if the open log file was moved or truncated, or an fsync failed. The result is the cause. The HSM must then stop, because
    /// its further events would be lost.
    /// </summary>
    public Task<Exception> Broken => _damage.Found;

    /// <summary>Computes the SHA-256 of signed or verified data, for <see cref="AuditEvent.Digest"/>.</summary>
    /// <param name="digest">32 bytes.</param>
    public static void ComputeDigest(ReadOnlySpan<byte> data, Span<byte> digest) => Digest.Compute(DigestAlgorithm.Sha256, data, digest);

    /// <summary>Reserves space for the events of a request, before that request has any effect.</summary>
    /// <param name="textBytes">The length of a text that the request logs, if that can be more than 4 KiB.</param>
    /// <returns>Null if the request must be refused. The number of such refusals is logged when there is space again.</returns>
    public EventRoom? Reserve(RoomClaim claim, int textBytes = 0)
    {
        var room = _writer.Reserve(claim, textBytes);
        if (room is null)
        {
            Interlocked.Increment(ref _refused);
        }

        return room;
    }

    /// <summary>Appends an event. It is logged when <see cref="SettleAsync()"/> has completed.</summary>
    /// <returns>Its position. For a management event, pass it to <see cref="SettleAsync(long)"/> before the reply is sent.</returns>
    /// <exception cref="AuditFailedException">Not even the reserve has space. No reply may be sent.</exception>
    public long Append(in AuditEvent e) => _writer.Append(e);

    /// <summary>Appends an event that is not the use of a key, and completes when it is durable.</summary>
    public ValueTask RecordAsync(in AuditEvent e) => _sync.WaitAsync(_writer.Append(e));

    /// <summary>
    /// Call this before any reply is sent. When it completes, all appended events are in the kernel, or durable in
    /// <see cref="AuditMode.Durable"/>. If there is nothing to do, it completes at once.
    /// </summary>
    /// <exception cref="AuditFailedException">The log can't be written. No reply may be sent.</exception>
    public ValueTask SettleAsync()
    {
        if (_options.Mode == AuditMode.Durable)
        {
            return _sync.WaitAsync(_writer.Appended);
        }

        _writer.Flush();
        return ValueTask.CompletedTask;
    }

    /// <summary>Writes the events like <see cref="SettleAsync()"/>, and fsyncs them up to a position.</summary>
    /// <param name="durable">The position that <see cref="Append"/> has returned, or 0 if no fsync is needed.</param>
    /// <exception cref="AuditFailedException">The log can't be written. No reply may be sent.</exception>
    public ValueTask SettleAsync(long durable)
    {
        var settled = SettleAsync();
        var syncsEveryEvent = _options.Mode == AuditMode.Durable;
        var needsFurtherSync = durable != 0 && !syncsEveryEvent;
        return needsFurtherSync ? _sync.WaitAsync(durable) : settled;
    }

    public AuditStatus ReadStatus()
    {
        var usage = _writer.ReadUsage();
        return new AuditStatus(
            usage.Sequence,
            _writer.Reboot,
            usage.Segment,
            usage.Used,
            _options.Capacity,
            usage.Fraction,
            usage.IsFull,
            Interlocked.Read(ref _refused),
            usage.Unlogged,
            usage.Writes,
            _sync.SyncCount,
            _heads.Newest,
            _heads.Kept,
            usage.Failure
        );
    }

    /// <summary>Signs everything that was logged so far.</summary>
    /// <returns>The newest head. This is the previous head if no event was logged since.</returns>
    public Task<AuditHead?> SignHeadAsync(CancellationToken cancel) => _heads.SignAsync(cancel);

    /// <summary>Signs a head that covers all events until now, and lists the segments.</summary>
    /// <param name="after">0, or the last number of the previous page.</param>
    public async Task<AuditListing> ListAsync(uint after, CancellationToken cancel)
    {
        var newest = await SignHeadAsync(cancel) ?? throw new AuditFailedException("the log has no head");
        return await _reader.ListAsync(newest, after, cancel);
    }

    /// <summary>Reads a part of a segment. Events that are still queued in memory are not included.</summary>
    /// <returns>At most 256 KiB. Null if the segment does not exist, or its compression is not as requested.</returns>
    public AuditPart? Read(uint number, bool compressed, long offset) => _reader.Read(number, compressed, offset);

    /// <summary>Closes the log: writes a last head and a closing record, and calls fsync.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        await _maintenance;
        try
        {
            _writer.AppendSummary();
            _writer.Append(AuditEvent.OfHsm(AuditOperation.Stop));
            await SignHeadAsync(CancellationToken.None);
            var closing = new ClosingRecord(Stopped: true, _options.Clock.GetUtcNow());
            long end = _writer.Append((to, _) => RecordWriter.Closing(to, closing));
            await _sync.WaitAsync(end);
            await _heads.StoreNewestAsync(CancellationToken.None);
        }
        catch (AuditFailedException e)
        {
            _options.Notice($"audit: the log could not be ended properly: {e.Message}"); // the next start will find and report this
        }

        _sync.Dispose();
        _writer.Dispose();
        _directory.Dispose();
        _stop.Dispose();
        _heads.Dispose();
        _wake.Dispose();
    }

    // If the previous run did not end cleanly, the first records of the new segment say so.
    private void LogUncleanStop(LogRecovery recovery, AuditHead? storedHead)
    {
        var lacksEvents = storedHead?.Sequence > recovery.Sequence;
        if (recovery.StoppedCleanly && !lacksEvents)
        {
            return;
        }

        var hostRestarted = recovery.HostBoot != _options.HostBoot && recovery.HostBoot != Guid.Empty;
        var record = new RecoveryRecord(
            recovery.Sequence,
            storedHead?.Sequence ?? 0,
            storedHead?.Chain ?? default,
            recovery.TornBytes,
            hostRestarted,
            _options.Clock.GetUtcNow()
        );
        _writer.Append((to, _) => RecordWriter.Recovery(to, record));
        var text = DescribeRecovery(recovery, storedHead);
        _writer.Append(AuditEvent.OfHsm(AuditOperation.AuditRecovery, text));
        _options.Notice($"audit: the HSM was not stopped cleanly: {text}");
    }

    private static string DescribeRecovery(LogRecovery recovery, AuditHead? stored)
    {
        if (stored is not null && stored.Sequence > recovery.Sequence)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"events {recovery.Sequence + 1} to {stored.Sequence} are lost: they are recorded in the cluster's store, but not on the disk"
            );
        }

        return stored is not null && !recovery.HasStoredHead
            ? string.Create(CultureInfo.InvariantCulture, $"recovered up to {recovery.Sequence}; but this log does not match the head in the cluster's store")
            : string.Create(CultureInfo.InvariantCulture, $"recovered up to {recovery.Sequence}, the following {recovery.TornBytes} bytes are unreadable");
    }

    private async Task MaintainAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await _wake.WaitAsync(_options.HeadInterval, _stop.Token);
                await MaintainOnceAsync();
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (SyncFailedException e)
            {
                _damage.Report(e.Message);
            }
            catch (Exception e)
            {
                // This loop must not end before the log closes. Otherwise the log would no longer be signed, and would fill up.
                _options.Notice($"audit: {e.Message}");
            }
        }
    }

    // One round of the background loop: frees space, signs and stores a head, fsyncs, raises alarms and compresses.
    private async Task MaintainOnceAsync()
    {
        _writer.CheckFile();
        _writer.Flush(); // also writes what an earlier attempt could not write
        _directory.ForgetMovedSegments();
        _writer.PrepareNextSegment();
        await MakeRoomAsync();
        await SignHeadAsync(_stop.Token);
        if (_headStoring.IsCompleted)
        {
            _headStoring = _heads.StoreNewestAsync(_stop.Token);
        }

        await _sync.WaitAsync(_writer.Appended);
        _alarms.RaiseDueAlarms();
        _alarms.LogRefusals(Interlocked.Read(ref _refused));
        await CutExpiredAsync();
        Compress();
    }

    private void Compress()
    {
        while (_options.Compress && !_stop.IsCancellationRequested && _directory.TryCompressOldest()) { }
    }

    private bool IsExpired(DateTimeOffset eventTime) => _options.Keep is { } keep && _passed.IsOver(eventTime + keep, keep);

    private async Task CutExpiredAsync()
    {
        if (_options.Keep is not null && _directory.PlanCutOfExpired(IsExpired, _options.Clock.GetUtcNow()) is { } cut)
        {
            await CutAsync(cut);
        }
    }

    private async Task MakeRoomAsync()
    {
        while (_cuts.FindNext() is { } cut)
        {
            bool isOnlyCopy = cut.Reason != StoredReceipt.CutReason;
            if (isOnlyCopy)
            {
                await SignHeadAsync(_stop.Token);
                _keptChanges.Append(cut, IsExpired);
            }

            await CutAsync(cut);
            _writer.PrepareNextSegment();
            if (isOnlyCopy)
            {
                Compress(); // Uncompressed, the kept changes need more space than their segment did.
            }
        }
    }

    // Deletes old segments. A signed record is fsynced first, so a log with a gap always contains the reason.
    private async Task CutAsync(CutRecord cut)
    {
        _writer.Append((to, _) => RecordWriter.Cut(to, cut));
        string detail = string.Create(CultureInfo.InvariantCulture, $"up to {cut.Through}: {cut.Reason}");
        _writer.Append(AuditEvent.OfHsm(AuditOperation.AuditCut, detail));
        await SignHeadAsync(CancellationToken.None); // If a stop ended the cut here, its changes would be kept twice.
        await _sync.WaitAsync(_writer.Appended);
        _directory.DeleteThrough(cut.Segment);
    }
}
