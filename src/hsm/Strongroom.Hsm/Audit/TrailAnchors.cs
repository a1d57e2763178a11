using System.Formats.Cbor;
using Strongroom.Audit;
using Strongroom.Hsm.Time;
using Strongroom.Store;
using Strongroom.Store.Commits;

namespace Strongroom.Hsm.Audit;

/// <summary>
/// Anchors the servers' logs of calls. For each log, the cluster stores a hash chain over the marks that its server has presented. The chain can only be
/// extended, so not even the server can replace a mark. The record is <c>[1, machine, HSM, sequence, time (µs), previous value, mark]</c>.
/// </summary>
public sealed class TrailAnchors
{
    internal const string Prefix = ModuleRecord.Prefix + "trail/";
    private const int MaxLogs = 1000;

    private static readonly Cause BadName = new(Rv.ArgumentsBad, "a log's id is trail- and lower-case letters or digits, and a mark has 32 bytes");
    private static readonly Cause TooMany = new(Rv.DeviceMemory, "the cluster already anchors 1000 logs of calls");

    private readonly string _hsm;
    private readonly ClusterView _state;
    private readonly Committer _committer;
    private readonly Clock _clock;

    internal TrailAnchors(string hsm, ClusterView state, Committer committer, Clock clock)
    {
        _hsm = hsm;
        _state = state;
        _committer = committer;
        _clock = clock;
    }

    /// <summary>The newest mark of a log.</summary>
    /// <param name="Previous">The chain's value before this mark.</param>
    public sealed record Anchor(string Log, string Machine, string Hsm, ulong Sequence, DateTimeOffset Time, AuditDigest Previous, AuditDigest Mark)
    {
        public AuditDigest Chain => TrailLink.Next(Previous, Mark);
    }

    public IEnumerable<Anchor> All => _state.ModuleRecords.Values.Where(record => record.Path.StartsWith(Prefix, StringComparison.Ordinal)).Select(Read);

    /// <summary>Extends a log's chain. Repeating the newest mark changes nothing, so a lost reply does no harm.</summary>
    public async ValueTask<Outcome<Anchor>> AddAsync(string log, string machine, ReadOnlyMemory<byte> mark, CancellationToken cancel) =>
        !TrailLink.IsLogId(log) || mark.Length != AuditDigest.Size
            ? BadName
            : await _committer.TryAsync(view => Propose(view, log, machine, AuditDigest.From(mark.Span)), cancel);

    private static Anchor Read(ModuleRecord record)
    {
        var reader = new CborReader(record.Content, CborConformanceMode.Canonical);
        reader.ReadStartArray();
        reader.ReadInt32(); // The format.
        return new(
            Log: record.Path[Prefix.Length..],
            Machine: reader.ReadTextString(),
            Hsm: reader.ReadTextString(),
            Sequence: reader.ReadUInt64(),
            Time: AuditTime.FromMicroseconds(reader.ReadInt64()),
            Previous: AuditDigest.From(reader.ReadByteString()),
            Mark: AuditDigest.From(reader.ReadByteString())
        );
    }

    private static byte[] Write(Anchor anchor) => RecordCbor.Write(length: 7, format: 1, writer =>
        {
            writer.WriteTextString(anchor.Machine);
            writer.WriteTextString(anchor.Hsm);
            writer.WriteUInt64(anchor.Sequence);
            writer.WriteInt64(AuditTime.ToMicroseconds(anchor.Time));
            writer.WriteByteString(anchor.Previous.ToArray());
            writer.WriteByteString(anchor.Mark.ToArray());
        });

    private Proposal<Outcome<Anchor>> Propose(ISealedView view, string log, string machine, AuditDigest mark)
    {
        string path = Prefix + log;
        view.Version(path); // Makes the commit depend on this record.
        Anchor? last = _state.ModuleRecords.GetValueOrDefault(path) is { } record ? Read(record) : null;
        ulong sequence = (last?.Sequence ?? 0) + 1;
        var next = new Anchor(log, machine, _hsm, sequence, _clock.Wall, Previous: last?.Chain ?? default, mark);
        if (last is not null && last.Mark == mark)
        {
            return Proposal.Refuse<Outcome<Anchor>>(last); // A repeated mark succeeds without a write.
        }

        if (last is null && All.Count() >= MaxLogs)
        {
            return Proposal.Refuse<Outcome<Anchor>>(TooMany);
        }

        return Proposal.Write<Outcome<Anchor>>(next, Change.Put(path, Write(next)));
    }
}
