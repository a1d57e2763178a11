using System.Text.Json.Nodes;

namespace Strongroom.Bench;

/// <summary>The cost of the audit log. Measures the same signatures with the log, without it, and with an fsync before each reply.</summary>
/// <param name="With">Signatures per second with the default settings.</param>
/// <param name="Without">Signatures per second of an HSM that was built for this measurement and keeps no log.</param>
/// <param name="Durable">Signatures per second when each reply waits for an fsync.</param>
/// <param name="Events">Logged events per second in durable mode.</param>
/// <param name="Syncs">Fsyncs per second in durable mode.</param>
internal sealed record AuditCost(double With, double Without, double Durable, double Events, double Syncs)
{
    // The difference is a few percent, and the machine's speed varies within seconds. So two HSMs are measured alternately in many short
    // turns. Both keep running, because a newly started HSM still compiles its code.
    private const int TurnsARound = 10;
    private const string Switch = "Strongroom.NoAuditLog";
    private static readonly Work Signing = new("p256-sign", 16, OnSoftHsm: false);

    /// <summary>
    /// Creates three deployments and measures the first two alternately. Measures the third afterwards, because the pending writes of
    /// durable mode would slow down the other two.
    /// </summary>
    public static AuditCost Measure(string root, string directory, LoadGenerator load, Plan plan)
    {
        var programs = Path.Combine(root, "artifacts/strongroom");
        string[] build = [Path.Combine(root, "artifacts/bin/Strongroom.AdminCli/release"), Path.Combine(root, "artifacts/bin/Strongroom.HsmHost/release")];
        using var with = Deployment.Create(Copy(programs, build, Path.Combine(directory, "log"), hasLog: true), Path.Combine(directory, "with"), []);
        using var without = Deployment.Create(Copy(programs, build, Path.Combine(directory, "no-log"), hasLog: false), Path.Combine(directory, "without"), []);
        using var durable = Deployment.Create(programs, Path.Combine(directory, "durable"), new JsonObject { ["mode"] = "durable" });
        var (withLog, withoutLog) = InTurn(with, without, load, plan);
        durable.Do("up");
        var subject = WarmedUp(durable, "durable log", load, plan);
        var before = (Events: durable.Metric("strongroom_audit_events_total"), Syncs: durable.Metric("strongroom_audit_fsyncs_total"));
        var rounds = Enumerable.Range(0, plan.Rounds).Select(_ => load.Measure(subject, Signing, plan).PerSecond).ToList();
        var after = (Events: durable.Metric("strongroom_audit_events_total"), Syncs: durable.Metric("strongroom_audit_fsyncs_total"));
        durable.Do("stop");
        return new AuditCost(
            withLog,
            withoutLog,
            Results.Median(rounds),
            (after.Events - before.Events) / (plan.Rounds * plan.Seconds),
            (after.Syncs - before.Syncs) / (plan.Rounds * plan.Seconds)
        );
    }

    // Uses the mean, not the median, so that turns in which the log starts a new segment and compresses the previous one are included.
    private static (double First, double Second) InTurn(Deployment first, Deployment second, LoadGenerator load, Plan plan)
    {
        first.Do("up");
        second.Do("up");
        Subject[] subjects = [WarmedUp(first, "log", load, plan), WarmedUp(second, "no log", load, plan)];
        var turns = Enumerable
            .Range(0, plan.Rounds * TurnsARound)
            .Select(turn =>
                (turn % 2 == 0 ? subjects : subjects.Reverse())
                    .Select(subject => load.Measure(subject, Signing, plan with { Seconds = 1 }))
                    .ToDictionary(measured => measured.Subject, measured => measured.PerSecond)
            )
            .ToList();
        first.Do("stop");
        second.Do("stop");
        return (turns.Average(turn => turn[subjects[0].Name]), turns.Average(turn => turn[subjects[1].Name]));
    }

    private static Subject WarmedUp(Deployment deployment, string name, LoadGenerator load, Plan plan)
    {
        var subject = deployment.Subject(name);
        load.Measure(subject, Signing, LoadGenerator.WarmUp(plan));
        load.Measure(subject, Signing, LoadGenerator.WarmUp(plan));
        return subject;
    }

    // No setting of an HSM turns its log off. Only the program's .NET runtime configuration can. The installed HSM is compiled ahead of
    // time and has no such configuration. So both HSMs and the program that starts them are compiled at run time.
    private static string Copy(string programs, string[] build, string copy, bool hasLog)
    {
        Directory.CreateDirectory(copy);
        foreach (
            var file in build
                .Prepend(programs)
                .SelectMany(folder => Directory.EnumerateFiles(folder))
                .Concat(Directory.EnumerateFiles(Path.Combine(build[^1], "runtimes/linux-x64"), "*", SearchOption.AllDirectories))
        )
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)), overwrite: true);
        }

        var path = Path.Combine(copy, "strongroom-hsm.runtimeconfig.json");
        var runtime = JsonNode.Parse(File.ReadAllText(path))!;
        runtime["runtimeOptions"]!["configProperties"]![Switch] = !hasLog;
        File.WriteAllText(path, runtime.ToJsonString());
        return copy;
    }
}
