using Strongroom.Audit;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Trail;
using Strongroom.Wire;

namespace Strongroom.Deployment.Servers.Trail.Reading;

/// <summary>Compares the end of each trail with the cluster's anchor, and names the calls that can be missing after it.</summary>
/// <param name="anchors">Null if no HSM can tell.</param>
/// <param name="down">The HSMs on other machines that don't serve, or whose servers have failed.</param>
internal sealed class TrailEnds(TrailListing listing, WireTrailAnchor[]? anchors, string[] down)
{
    private const string NoRepository =
        "machines exchange their logs through the backup repository, and there is none. Unless this is a drill, choose one with `strongroom backup repository set`";

    // A machine sends a mark just after it was signed. So a sudden loss can take this many marks with it.
    private const ulong MaxUnsentMarks = 2;

    /// <summary>When the former HSMs left. The audit log's reader ends its gaps at the same times.</summary>
    public WireFormerHsm[] Departures { get; init; } = [];

    public Machine[] OtherMachines { get; init; } = [];

    public TrailListing Listing => listing;

    public WireTrailAnchor[]? Anchors => anchors;

    /// <summary>Why no other machine's new calls can be read, or null.</summary>
    public string? Failure => listing.HasRepository ? listing.Outage : NoRepository;

    /// <summary>Whether signed calls of a present machine are still on their way to the repository.</summary>
    public bool IsWorthWaiting =>
        (anchors ?? []).Any(anchor =>
            anchor.Log != listing.OwnLogId && anchor.IsMember && !down.Contains(anchor.Hsm) && FailureOf(anchor.Log) is null && IsBehind(anchor)
        );

    public WireTrailAnchor? AnchorOf(string id) => anchors?.Where(anchor => anchor.Log == id).Cast<WireTrailAnchor?>().FirstOrDefault();

    /// <param name="expiredBefore">Calls before this time have expired.</param>
    public IEnumerable<LogGap> FindGaps(DateTimeOffset expiredBefore)
    {
        var anchoredIds = (anchors ?? []).Select(anchor => anchor.Log);
        var logIds = listing.Logs.Select(listing.IdOf).Union(anchoredIds);
        return logIds.Select(id => FindGap(id, expiredBefore)).OfType<LogGap>().Concat(FindGapsWithoutAnchor());
    }

    // Whether the log has fewer marks than the HSMs have signed. This machine's log may lack one mark, because the
    // HSMs update the anchor before the mark is written.
    public bool IsBehind(WireTrailAnchor anchor)
    {
        var marks = FindNewestMark(anchor.Log)?.Signature!.Head.Sequence ?? 0;
        var toleratedLag = anchor.Log == listing.OwnLogId ? 1UL : 0;
        return marks + toleratedLag < anchor.Sequence;
    }

    private static string DescribeCallsTo(string machine) => $"The calls to the servers of the machine {Printable.Text(machine)}";

    // Reports the machines that are down and have never had their log signed. Nothing else reveals such a machine,
    // because the HSMs have no anchor (last signed position) for it, and the repository has no log.
    private IEnumerable<LogGap> FindGapsWithoutAnchor()
    {
        const string Reason = "it has signed none, and does not serve. Run `strongroom status`";
        return from machine in OtherMachines
            where anchors is not null && machine.Hsms.Intersect(down).Any()
            where !anchors!.Any(anchor => machine.Hsms.Contains(anchor.Hsm))
            select LogGap.Of(log: "", GapCause.UnknownEnd, DescribeCallsTo(machine.Name), since: null, until: null, Reason);
    }

    private LogGap? FindGap(string id, DateTimeOffset expiredBefore)
    {
        var anchor = AnchorOf(id);
        if (anchor is { } signedEnd && IsBehind(signedEnd))
        {
            return DescribeMissingEnd(signedEnd, expiredBefore);
        }

        if (id == listing.OwnLogId || FindNewestMark(id) is not { Signature.Head.Time: var end, Mark.Machine: var machine })
        {
            return null;
        }

        var since = end - TrailSource.MaxSigningDelay;
        if (listing.Outage is null && listing.FindFailure(id) is { } failure)
        {
            return LogGap.Of(id, GapCause.Unreachable, DescribeCallsTo(machine), since, until: null, failure);
        }

        if (anchor is { IsMember: true, Hsm: var hsm } && down.Contains(hsm))
        {
            var reason = $"its trail ends at {end:u}, and the machine does not serve. Run `strongroom status`";
            return LogGap.Of(id, GapCause.UnknownEnd, DescribeCallsTo(machine), since, until: null, reason);
        }

        var until = FindLatestCall(id, end);

        // A machine without an anchor has left too. A restored cluster has no anchors for logs newer than its backup.
        var hasLeft = anchors is not null && anchor is not { IsMember: true };
        var isExpired = (until ?? end) < expiredBefore;
        if (!hasLeft || isExpired || TrailClosure.IsClosed(listing.BranchesOf(id)[^1]))
        {
            return null;
        }

        var text =
            $"The trail of the machine {Printable.Text(machine)} ends at {end:u}, and the machine has left the cluster. It did not close its trail, so its last calls may be missing.";
        return new(id, GapCause.UnknownEnd, text) { Since = since, Until = until ?? DateTimeOffset.MaxValue };
    }

    private LogGap DescribeMissingEnd(WireTrailAnchor anchor, DateTimeOffset expiredBefore)
    {
        var head = FindNewestMark(anchor.Log)?.Signature!.Head;
        var signed = DateTimeOffset.FromUnixTimeSeconds((long)anchor.Time + 1); // rounded up to the next second
        var until = anchor.IsMember ? signed : FindLatestCall(anchor.Log, signed);
        var failure = FailureOf(anchor.Log);
        if ((until ?? signed) < expiredBefore)
        {
            return Gap(GapCause.Expired, "their retention has ended");
        }

        if (anchor.Log == listing.OwnLogId)
        {
            return Gap(GapCause.Deleted, "this machine's log was shortened. Run `strongroom trail verify`");
        }

        var lacksOnlyLastMarks = head is { } newest && newest.Sequence + MaxUnsentMarks >= anchor.Sequence;
        if (failure is null && !anchor.IsMember && lacksOnlyLastMarks)
        {
            return Gap(GapCause.UnknownEnd, "the machine has left the cluster before it sent them to the backup repository");
        }

        var canArrive = anchor.IsMember || listing.FindFailure(anchor.Log) is not null;
        return Gap(canArrive ? GapCause.Unreachable : GapCause.Lost, failure ?? "the backup repository does not have them");

        LogGap Gap(GapCause cause, string reason)
        {
            var since = head?.Time - TrailSource.MaxSigningDelay;
            var isOpenEnded = anchor.IsMember && (failure is not null || down.Contains(anchor.Hsm));
            return LogGap.Of(anchor.Log, cause, DescribeCallsTo(anchor.Machine), since, isOpenEnded ? null : until, reason);
        }
    }

    // Returns the latest time at which a removed machine can have served a call, or null if that is unknown.
    // That can be long after its last signature, because an idle machine signs nothing.
    private DateTimeOffset? FindLatestCall(string id, DateTimeOffset lastSigned)
    {
        string?[] signers = [AnchorOf(id)?.Hsm, FindNewestMark(id)?.Signature!.Hsm];
        var departedSigners = Array.FindAll(Departures, former => signers.Contains(former.Hsm));
        if (LatestOf(departedSigners) is { } departure && departure >= lastSigned - TrailSource.MaxSigningDelay)
        {
            return departure > lastSigned ? departure : lastSigned;
        }

        // A restored cluster has no departure for HSMs that joined after its backup. Those HSMs left at the restore,
        // so before any present machine began its log.
        var oldestPresentStart = listing.Logs.Where(log => IsPresent(listing.IdOf(log))).Min(log => log.Start);
        var restoreTime = oldestPresentStart > lastSigned ? oldestPresentStart : LatestOf(Departures);
        return restoreTime > lastSigned ? restoreTime : null;

        static DateTimeOffset? LatestOf(WireFormerHsm[] hsms) => hsms.Max(former => (DateTimeOffset?)AuditTime.FromMicroseconds((long)former.Left));
    }

    private bool IsPresent(string id) => id == listing.OwnLogId || AnchorOf(id) is { IsMember: true };

    private string? FailureOf(string id) => listing.FindFailure(id) ?? Failure;

    private SignedMark? FindNewestMark(string id) => listing.BranchesOf(id).Select(branch => branch.Newest).MaxBy(mark => mark?.Signature!.Head.Sequence);
}
