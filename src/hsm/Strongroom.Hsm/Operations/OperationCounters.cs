using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Strongroom.Audit.Exports;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Metrics;

namespace Strongroom.Hsm.Operations;

/// <summary>Counts key uses by use, mechanism, role and result, and refusals by code. Times one-part uses.</summary>
internal sealed class OperationCounters
{
    // Unknown mechanisms share one name, so that a client can't create counters without limit.
    private const string Unknown = "unknown";

    private readonly ConcurrentDictionary<Kind, Cell> _cells = new();
    private readonly ConcurrentDictionary<(Use Use, Rv Rv), StrongBox<long>> _refusals = new();
    private long _signatures;

    /// <param name="mechanism">The mechanism's name, or AWS's name for the algorithm of a KMS key. It must come from a table. Null if it is
    /// unknown.</param>
    /// <param name="role">The role of the user; None if nobody is logged in.</param>
    /// <param name="began">When an operation in one part started (<see cref="System.Diagnostics.Stopwatch"/>). 0 for operations in several
    /// parts, because their duration depends on the caller.</param>
    public void Count(Use use, string? mechanism, Role role, Rv rv, long began = 0)
    {
        Cell cell = _cells.GetOrAdd(new Kind(use, mechanism ?? Unknown), static _ => new Cell());
        Results results = cell.Roles.GetOrAdd(role, static _ => new Results());
        if (rv != Rv.Ok)
        {
            Interlocked.Increment(ref results.Refused);
            StrongBox<long> refusals = _refusals.GetOrAdd((use, rv), static _ => new StrongBox<long>());
            Interlocked.Increment(ref refusals.Value);
            return;
        }

        Interlocked.Increment(ref results.Done);
        if (began != 0)
        {
            cell.Latencies.Observe(began);
        }

        if (use == Use.Sign)
        {
            Interlocked.Increment(ref _signatures);
        }
    }

    /// <summary>
    /// Returns the counters. Their message holds only 256, so this adds up all roles and omits refusal counts of zero.
    /// </summary>
    public IEnumerable<Counter> Read()
    {
        yield return SignatureCounter();
        foreach (((Use use, string mechanism), Cell cell) in _cells)
        {
            string labels = FormatLabels(use, mechanism);
            yield return OperationCounter(labels, "ok", cell.Roles.Values.Sum(results => Interlocked.Read(ref results.Done)));
            var refused = cell.Roles.Values.Sum(results => Interlocked.Read(ref results.Refused));
            if (refused > 0)
            {
                yield return OperationCounter(labels, "refused", refused);
            }
        }
    }

    /// <summary>Counts operations by role, and refusals by code. Names no users, because the metrics are public.</summary>
    public IEnumerable<Counter> ReadByRole()
    {
        yield return SignatureCounter();
        foreach (((Use use, string mechanism), Cell cell) in _cells)
        {
            foreach ((Role role, Results results) in cell.Roles)
            {
                string labels = $"{FormatLabels(use, mechanism)},role=\"{NameOf(role)}\"";
                yield return OperationCounter(labels, "ok", Interlocked.Read(ref results.Done));
                yield return OperationCounter(labels, "refused", Interlocked.Read(ref results.Refused));
            }
        }

        foreach (((Use use, Rv rv), StrongBox<long> refusals) in _refusals)
        {
            string labels = $"use=\"{NameOf(use)}\",code=\"{StandardNames.OfResult((uint)rv)}\"";
            yield return new Counter($"strongroom_operation_refusals_total{{{labels}}}", (ulong)Interlocked.Read(ref refusals.Value));
        }
    }

    public IEnumerable<Histogram> ReadLatencies() =>
        _cells.Select(cell => cell.Value.Latencies.Read("strongroom_operation_seconds", FormatLabels(cell.Key.Use, cell.Key.Mechanism)));

    public ulong CountDone() => (ulong)_cells.Values.SelectMany(cell => cell.Roles.Values).Sum(results => Interlocked.Read(ref results.Done));

    public ulong CountSignatures() => (ulong)Interlocked.Read(ref _signatures);

    private Counter SignatureCounter() => new("strongroom_signatures_total", CountSignatures());

    private static Counter OperationCounter(string labels, string result, long count) =>
        new($"strongroom_operations_total{{{labels},result=\"{result}\"}}", (ulong)count);

    private static string FormatLabels(Use use, string mechanism) => $"use=\"{NameOf(use)}\",mechanism=\"{mechanism}\"";

    private static string NameOf(Use use) => use.ToString().ToLowerInvariant();

    private static string NameOf(Role role) => role == Role.None ? "none" : RoleNames.Of(role);

    private readonly record struct Kind(Use Use, string Mechanism)
    {
        // The names come from tables, so the slow, randomised hash of strings is not needed.
        public override int GetHashCode() => ((int)Use << 8) + Mechanism.Length;
    }

    private sealed class Cell
    {
        public ConcurrentDictionary<Role, Results> Roles { get; } = new();

        public Latencies Latencies { get; } = new(Buckets.OfOperations);
    }

    private sealed class Results
    {
        public long Done;
        public long Refused;
    }
}
