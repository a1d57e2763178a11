using System.Globalization;
using System.Text.Json;

namespace Strongroom.Tests;

/// <summary>A new DIR under the temporary directory. At the end it is stopped and removed, and none of its processes may still run.</summary>
public class TestDeployment : IDisposable
{
    public string Dir { get; } = Directory.CreateTempSubdirectory("sr-e2e-").FullName;

    /// <summary>Runs ./strongroom with <c>--dir</c>.</summary>
    public Finished Strongroom(params string[] arguments) => StrongroomWith("", arguments);

    /// <summary>As <see cref="Strongroom"/>, with <paramref name="input"/> in a pipe on standard input.</summary>
    public Finished StrongroomWith(string input, params string[] arguments) =>
        Programs.Run(Path.Combine(Programs.Repository, "strongroom"), [.. arguments, "--dir", Dir], input: input);

    /// <summary><c>status --json</c>, whatever its exit code.</summary>
    public JsonElement Status() => JsonElement.Parse(Strongroom("status", "--json").Output);

    /// <summary>Waits until <c>status</c> exits with 0, which needs the supervisor, the HSMs and all servers. Returns that run.</summary>
    public Finished WaitUntilServing()
    {
        Finished status = null!;
        try
        {
            Waiting.Until(() => (status = Strongroom("status")).ExitCode == 0, "strongroom status exits with 0");
        }
        catch (Exception) when (status is not null)
        {
            status.MustSucceed(); // shows the cause
            throw;
        }

        return status;
    }

    /// <summary>Repeats <c>status</c> or <c>doctor</c> until it prints the text, which background work must cause first.</summary>
    public Finished WaitForText(string command, string text)
    {
        Finished run = null!;
        Waiting.Until(
            () => (run = Strongroom(command)) is var (_, _, output, errors) && (output + errors).Contains(text, StringComparison.Ordinal),
            $"{command} prints '{text}'"
        );
        return run;
    }

    /// <summary>Waits until the endpoint and the KMS serve. They start in the background, after their HSMs.</summary>
    public void WaitForKms()
    {
        Waiting.Until(() => Status() is var status && Serves(status.GetProperty("endpoint")) && Serves(status.GetProperty("kms")), "the KMS serves");

        static bool Serves(JsonElement server) => server.GetProperty("is_serving").GetBoolean();
    }

    public JsonElement OnlyHsm() => Assert.Single(Status().GetProperty("hsms").EnumerateArray());

    /// <summary>The HSM's process id. <c>status</c> shows 0 while the supervisor restarts the HSM, so this method waits.</summary>
    public int HsmPid()
    {
        var pid = 0;
        Waiting.Until(() => (pid = OnlyHsm().GetProperty("pid").GetInt32()) != 0, "the supervisor reports the HSM's process");
        return pid;
    }

    public string Address() => OnlyHsm().GetProperty("address").GetString()!;

    /// <summary>The sum of a metric over those of its samples that have all <paramref name="labels"/>, from /metrics.</summary>
    public long Metric(string name, params string[] labels) => MetricOf(Address(), name, labels);

    /// <summary>Returns the sum of a metric for one of several HSMs, chosen by its address.</summary>
    public static long MetricOf(string address, string name, params string[] labels)
    {
        return (long)
            MetricsText(address)
                .Split('\n')
                .Where(line => line.StartsWith(name + "{", StringComparison.Ordinal) || line.StartsWith(name + " ", StringComparison.Ordinal))
                .Where(line => labels.All(label => line.Contains(label, StringComparison.Ordinal)))
                .Sum(line => double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture));
    }

    /// <summary>All of /metrics.</summary>
    public string MetricsText() => MetricsText(Address());

    /// <summary>Signatures that the HSM has made.</summary>
    public long Signatures() => Metric("strongroom_operations_total", "use=\"sign\"", "result=\"ok\"");

    private static string MetricsText(string address)
    {
        using var http = new HttpClient { Timeout = TimeSpan.FromMinutes(1) };
        return http.GetStringAsync(new Uri($"http://{address}:9223/metrics")).GetAwaiter().GetResult();
    }

    public virtual void Dispose()
    {
        Strongroom("stop").MustSucceed();
        Directory.Delete(Dir, recursive: true);
        Waiting.Until(() => RunningProcesses.With(Dir).Length == 0, $"every process of {Dir} ended");
        GC.SuppressFinalize(this);
    }
}
