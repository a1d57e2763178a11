using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Strongroom.Crypto;
using Strongroom.Simulation;
using Strongroom.Simulation.Stories;

// The script "run" starts this program, and describes its arguments. The first one is a temporary folder.
var (folder, store) = (args[0], args is [_, "--processes", var named, ..] ? named : null);
string[] stories = [.. args.Skip(store is null ? 1 : 3).Where(word => word is not ("--verbose" or "--no-shrink"))];
if (store is not (null or "sqlite" or "etcd") || stories.Length == 0 || !stories.All(story => File.Exists(story) || Generated(story) is not null))
{
    Console.WriteLine("usage: run [--processes sqlite|etcd] [--verbose] [--no-shrink] FILE|SEED:ACTS[:3]…");
    return 2;
}

// The web servers in this process would otherwise catch these signals.
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Process.GetCurrentProcess().Kill());
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Process.GetCurrentProcess().Kill());
Transcript.IsVerbose = args.Contains("--verbose");
Console.SetError(Transcript.Commands);
PasswordParameters.AreCheap = true;
Disk.Watch(Path.Combine(folder, "disk"));

var shared = store is null ? SharedStores.ReplaceEtcd(scripts: Path.Combine(AppContext.BaseDirectory, "etcd")) : null;

// The deployment library looks for the programs beside itself. In one process, it only creates links to them.
var programs = Directory.CreateDirectory(Path.Combine(folder, "programs")).FullName;
AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", programs);
if (store is null)
{
    Array.ForEach(["strongroom", "strongroom-hsm", "cloudhsm-cli", "libstrongroom_pkcs11.so"], name => File.WriteAllBytes(Path.Combine(programs, name), []));
    Clock.SkipIdleTime();
}

var etcd = store == "etcd" ? new EtcdServer(folder) : null;
var runner = new StoryRunner(layout => store is null ? new OneProcess(layout) : new RealProcesses(layout, etcd), shared);
var failures = 0;
foreach (var story in stories)
{
    if (runner.IsStuck)
    {
        Console.WriteLine($"FAIL {story}: not run, because the story before it has not stopped");
        failures++;
        continue;
    }

    var (real, simulated) = (Clock.Real, Clock.Passed);
    var result = await (
        Generated(story) is var (seed, acts, hasMachines) ? runner.RunAsync(Step.Generate(seed, hasMachines), acts) : runner.RunAsync(Step.Read(story))
    );
    var summary =
        $"{Path.GetFileName(story)}: {result.Steps.Count} acts and {(Clock.Passed - simulated).TotalDays / 365:0.0} years in {(Clock.Real - real).TotalSeconds:0} s";
    if (result.Failure is null && File.Exists(story) && Step.Read(story).Length != result.Steps.Count)
    {
        Console.WriteLine($"FAIL {summary}: only these of its acts were possible:\n{string.Join('\n', result.Lines)}");
        failures++;
        continue;
    }

    if (result.Failure is null)
    {
        Console.WriteLine($"ok   {summary}; {result.Details}");
        continue;
    }

    Console.WriteLine($"FAIL {summary}: {result.Failure.Message}");
    result = args.Contains("--no-shrink") || result.Steps.Count == 0 || failures > 0 ? result : await new Shrinker(runner, result).RunAsync();
    Console.WriteLine($"{result.Details}\nTo replay, save these lines and give the file to tests/system/Strongroom.Simulation/run --verbose:");
    Console.WriteLine($"# {result.Failure!.Rule}\n{string.Join('\n', result.Lines)}\n");
    failures++;
}

Console.WriteLine($"{stories.Length - failures} passed, {failures} failed");
return failures == 0 ? 0 : 1;

static (uint Seed, int Acts, bool HasMachines)? Generated(string story) =>
    story.Split(':') is [var seed, var acts, .. ([] or ["3"]) and var machines]
    && uint.TryParse(seed, CultureInfo.InvariantCulture, out var number)
    && int.TryParse(acts, CultureInfo.InvariantCulture, out var count)
        ? (number, count, machines is not [])
        : null;
