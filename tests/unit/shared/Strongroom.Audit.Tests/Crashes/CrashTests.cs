using System.Diagnostics;
using Strongroom.Audit.Verification;
using Strongroom.Audit.Writer;
using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Tests.Crashes;

/// <summary>The log's process is killed, or the host loses everything that was not fsynced.</summary>
[SystemTest(Needs.Processes)]
public sealed class CrashTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("audit-crash-").FullName;

    private static bool Soak => Environment.GetEnvironmentVariable("STRONGROOM_SOAK") == "1";

    private string Log => Path.Combine(_folder, "log");

    private string Shadow => Path.Combine(_folder, "shadow");

    [Fact]
    public async Task Killed_process_loses_no_acknowledged_use_and_leaves_a_valid_chain()
    {
        var (rounds, seed) = (Soak ? 100 : 5, Environment.TickCount);
        TestContext.Current.SendDiagnosticMessage("seed {0}", seed);
        var random = new CrashMoments(seed);
        for (uint round = 1; round <= rounds; round++)
        {
            using var writer = new WriterProcess(_folder, "kernel", threads: 4);
            var acknowledged = await writer.KillAfterAsync(random.Next());
            Assert.Empty(Missing(acknowledged, round));
        }

        var report = await VerifyAfterStartAsync(hostRestarted: false);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Equal(rounds, report.Notes.Count(n => n.StartsWith("the HSM was not stopped cleanly", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Power_loss_loses_no_acknowledged_event_in_durable_mode()
    {
        for (uint round = 1; round <= (Soak ? 20 : 2); round++)
        {
            var acknowledged = await RunAndLoseUnsyncedAsync("durable", TimeSpan.FromSeconds(1));
            Assert.Empty(Missing(acknowledged, round));
        }

        var report = await VerifyAfterStartAsync(hostRestarted: true);
        Assert.True(report.IsIntact, report.ToString());
    }

    [Fact]
    public async Task Power_loss_loses_events_when_fsync_is_omitted()
    {
        var acknowledged = await RunAndLoseUnsyncedAsync("durable", TimeSpan.FromSeconds(1), ("UNSYNCED_IGNORE", "segment-00000001.log"), ("AUDIT_PLAIN", "1"));
        Assert.NotEmpty(Missing(acknowledged, 1));
    }

    [Theory]
    [InlineData("durable")]
    [InlineData("kernel")]
    public async Task Nothing_is_acknowledged_after_a_failed_fsync(string mode)
    {
        var order = Path.Combine(_folder, "fail-once");
        using var writer = new WriterProcess(
            _folder,
            mode,
            threads: 4,
            new Dictionary<string, string> { ["LD_PRELOAD"] = await FaultAsync("failing"), ["FAILING_ONCE"] = order }
        );
        await writer.AcknowledgesAsync();
        await File.WriteAllTextAsync(order + ".new", "log/segment-", TestContext.Current.CancellationToken);
        File.Move(order + ".new", order);
        var acknowledged = await writer.EndAsync();

        Assert.False(File.Exists(order));
        Assert.Empty(Missing(acknowledged, 1));
        var report = await VerifyAfterStartAsync(hostRestarted: false);
        Assert.True(report.IsIntact, report.ToString());
    }

    [Fact]
    public async Task Power_loss_in_default_mode_loses_only_events_after_the_last_durable_head_and_is_reported()
    {
        // The log's loop makes all events durable before it signs the next head. So when a newer head is stored, all events up to the
        // previous head are on the disk. If the process is killed just after an fsync, nothing is lost. Then the test needs another run.
        List<(ulong Thread, ulong Number)> missing = [];
        for (uint run = 1; run <= 20 && missing.Count == 0; run++)
        {
            var heads = new List<ulong>();
            var acknowledged = await RunAndLoseUnsyncedAsync("kernel", writer => writer.KillWhenAsync(() => NoteHead(heads, run) >= 3));
            missing = Missing(acknowledged, run);
            Assert.True(missing.Count < acknowledged.Count);
            Assert.InRange(SegmentEntries.Of(Log).Last().Event.Sequence, heads[^2], ulong.MaxValue);
        }

        Assert.NotEmpty(missing);
        var report = await VerifyAfterStartAsync(hostRestarted: true);
        Assert.True(report.IsIntact, report.ToString());
        Assert.Contains(report.Notes, n => n.Contains("events of the last second before it may be missing", StringComparison.Ordinal));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    // Returns how many heads of this run the writer has stored.
    private int NoteHead(List<ulong> heads, uint run)
    {
        if (new FileKeeper(Path.Combine(_folder, "kept.json")).Newest is { } head && head.Reboot == run && (heads.Count == 0 || heads[^1] < head.Sequence))
        {
            heads.Add(head.Sequence);
        }

        return heads.Count;
    }

    private Task<IReadOnlyList<(ulong Thread, ulong Number)>> RunAndLoseUnsyncedAsync(
        string mode,
        TimeSpan running,
        params (string Name, string Value)[] more
    ) => RunAndLoseUnsyncedAsync(mode, writer => writer.KillAfterAsync(running), more);

    private async Task<IReadOnlyList<(ulong Thread, ulong Number)>> RunAndLoseUnsyncedAsync(
        string mode,
        Func<WriterProcess, Task<IReadOnlyList<(ulong Thread, ulong Number)>>> kill,
        params (string Name, string Value)[] more
    )
    {
        Directory.CreateDirectory(Log);
        Directory.CreateDirectory(Shadow);
        foreach (var file in Directory.EnumerateFiles(Log))
        {
            File.Copy(file, Path.Combine(Shadow, Path.GetFileName(file)), overwrite: true);
        }

        var environment = new Dictionary<string, string>
        {
            ["LD_PRELOAD"] = await FaultAsync("unsynced"),
            ["UNSYNCED_ROOT"] = Log,
            ["UNSYNCED_SHADOW"] = Shadow,
        };
        foreach (var (name, value) in more)
        {
            environment[name] = value;
        }

        using var writer = new WriterProcess(_folder, mode, threads: 4, environment);
        var acknowledged = await kill(writer);
        Directory.Delete(Log, recursive: true);
        Directory.Move(Shadow, Log);
        return acknowledged;
    }

    private List<(ulong Thread, ulong Number)> Missing(IEnumerable<(ulong Thread, ulong Number)> acknowledged, uint reboot)
    {
        var logged = SegmentEntries
            .Of(Log)
            .Where(e => e.Log.Reboot == reboot && e.Event.Operation == AuditOperation.Sign)
            .Select(e => (e.Event.Key!.Value, e.Event.Session))
            .ToHashSet();
        return [.. acknowledged.Where(a => !logged.Contains(a))];
    }

    // Starts the HSM again, stops it normally, and verifies the log against the head in the store.
    private async Task<VerificationReport> VerifyAfterStartAsync(bool hostRestarted)
    {
        using var signer = KeySigner.InFile(Path.Combine(_folder, "identity.pem"));
        var keeper = new FileKeeper(Path.Combine(_folder, "kept.json"));
        var known = keeper.Newest;
        var options = new AuditOptions(Log, "cluster-test", "hsm-test");
        options = hostRestarted ? options with { HostBoot = Guid.NewGuid() } : options;
        await (await AuditLog.OpenAsync(options, signer, keeper)).DisposeAsync();
        Assert.DoesNotContain(SegmentEntries.Of(Log), e => e.Event.Detail.Contains("does not match the head", StringComparison.Ordinal));
        return LogVerifier.Verify(Log, [signer.Certificate], known is null ? [keeper.Newest!] : [known, keeper.Newest!]);
    }

    private async Task<string> FaultAsync(string name)
    {
        var library = Path.Combine(_folder, name + ".so");
        if (!File.Exists(library))
        {
            var source = Path.Combine(Repository.Folder, "tests", "support", "faults", name + ".c");
            using var compiler = Process.Start("cc", ["-shared", "-fPIC", "-O1", "-o", library, source, "-ldl"]);
            await compiler.WaitForExitAsync();
            Assert.Equal(0, compiler.ExitCode);
        }

        return library;
    }

    /// <summary>Random but reproducible times between 50 and 550 ms.</summary>
    private sealed class CrashMoments(int seed)
    {
        private uint _state = (uint)seed;

        public TimeSpan Next()
        {
            _state = (_state * 1_664_525) + 1_013_904_223;
            return TimeSpan.FromMilliseconds(50 + (_state >> 8) % 500);
        }
    }
}
