using System.Text.Json;
using Strongroom.EndToEnd.Tests.Clusters;

namespace Strongroom.EndToEnd.Tests.CloudHsmCli;

/// <summary>An administrator sees the whole cluster through any of its HSMs, and also sees which HSM does not answer.</summary>
public sealed class EveryHsmTests(Members deployment) : IClassFixture<Members>, IDisposable
{
    private readonly CommandLine _cli = new(deployment);
    private readonly Scratch _scratch = new();

    private string Certificates => _scratch["hsms.crt"];

    private string Export => _scratch["export"];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void Health_and_hsm_info_describe_each_HSM_and_name_the_one_that_does_not_answer()
    {
        var ids = deployment.Ids();
        var health = AssertHsms("health", "status", "ok", "ok", "ok");
        Assert.Equal("ok", health.GetProperty("status").GetString());
        Assert.Equal(ids, Texts(health.GetProperty("hsms"), "hsm-id"));
        Assert.Equal(["a", "b", "c"], Texts(health.GetProperty("hsms"), "zone").Order());
        Assert.Contains("--auto-join off", health.GetProperty("recommendations").ToString(), StringComparison.Ordinal);
        Assert.Contains("Create a second admin", health.GetProperty("recommendations").ToString(), StringComparison.Ordinal);
        AssertHsms("hsm-info", "state", "active", "active", "active");

        deployment.WhileStopped(ids[1], () =>
        {
            health = AssertHsms("health", "status", "ok", "unreachable", "ok");
            Assert.Equal("degraded", health.GetProperty("status").GetString());
            Assert.Equal(["ok", "unreachable", "ok"], Texts(health.GetProperty("hsms"), "status"));
            Assert.Contains($"{ids[1]} does not answer", health.GetProperty("warnings")[0].GetString(), StringComparison.Ordinal);
            var info = CommandLine.Incomplete(_cli.Run(["cluster", "hsm-info"], "admin", _cli.AdminPin));
            Assert.Equal(["active", "unreachable", "active"], Texts(info.GetProperty("hsms"), "state"));
            Assert.Equal(1, deployment.Strongroom("status").ExitCode);
        });
    }

    [Fact]
    public void List_merges_the_logs_of_all_HSMs_by_time_across_pages()
    {
        var ids = deployment.Ids();
        _cli.AsAdmin("audit", "list", "--max-items", "1"); // leaves an event in each log
        var all = Events(_cli.AsAdmin("audit", "list", "--max-items", "10000"));
        Assert.Equal(ids, all.Select(e => Text(e, "hsm")).Distinct().Order(StringComparer.Ordinal));

        // An event that another thread of the HSM logged first may have a time that is later by a microsecond.
        var latest = ids.ToDictionary(id => id, _ => "");
        string[] times = [.. all.Select(e => latest[Text(e, "hsm")] = new[] { latest[Text(e, "hsm")], Text(e, "time") }.Max(StringComparer.Ordinal)!)];
        Assert.Equal(times.Order(StringComparer.Ordinal), times);

        string[] names = [.. all.Select(Name)],
            token = [];
        var paged = new List<string>();
        while (names.Except(paged).Any())
        {
            var page = _cli.AsAdmin(["audit", "list", "--max-items", "40", .. token]);
            paged.AddRange(Events(page).Select(Name));
            if (!page.TryGetProperty("next_token", out var next))
            {
                break;
            }

            token = ["--starting-token", next.GetString()!];
        }

        // The pages may have more events: those that an HSM logged while the other HSMs' logs were read for the list.
        Assert.Equal(names, paged.Where(names.Contains));
        var own = Events(_cli.AsAdmin("audit", "list", "--hsm", ids[2], "--starting-token", "2", "--max-items", "2"));
        Assert.Equal([$"{ids[2]} 2", $"{ids[2]} 3"], own.Select(Name));
        Assert.Contains(
            "the cluster has no HSM hsm-nowhere",
            _cli.Refused(["audit", "list", "--hsm", "hsm-nowhere"], "admin", _cli.AdminPin),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void List_and_follow_skip_and_name_an_HSM_that_does_not_answer()
    {
        var stopped = deployment.Ids()[0];
        deployment.WhileStopped(stopped, () =>
        {
            var listed = CommandLine.Incomplete(_cli.Run(["audit", "list", "--last", "--max-items", "5"], "admin", _cli.AdminPin));
            Assert.Equal(5, listed.GetProperty("returned_event_count").GetInt32());
            Assert.Equal([stopped], Texts(listed.GetProperty("missing_hsms"), "hsm"));

            var followed = _cli.Run(["audit", "follow", "--since", "1h", "--max-items", "5"], "admin", _cli.AdminPin);
            Assert.Equal((2, 5), (followed.ExitCode, followed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length));
            Assert.Contains($"{stopped} does not answer", followed.Errors, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task List_includes_an_HSM_that_answers_only_the_second_attempt()
    {
        Task<JsonElement> listing = null!;
        deployment.WhileStopped(deployment.Ids()[0], () =>
        {
            listing = Task.Factory.StartNew(
                () => _cli.AsAdmin("audit", "list", "--max-items", "1"),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            RealTime.Pass(TimeSpan.FromSeconds(6)); // the login, and the 3 seconds of the first attempt
        });
        Assert.False((await listing).TryGetProperty("missing_hsms", out _));
    }

    [Fact]
    public void Export_has_a_verifiable_folder_for_each_HSM_and_names_the_changed_log()
    {
        var ids = deployment.Ids();
        var exported = _cli.AsAdmin("audit", "export", "--path", Export, "--text", "json");
        Assert.Equal(ids, Texts(exported.GetProperty("hsms"), "hsm"));
        Assert.Equal(ids, Directory.GetDirectories(Export).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        var lines = File.ReadAllLines(Path.Combine(Export, "events.jsonl")).Select(line => JsonElement.Parse(line)).ToList();
        Assert.Equal(exported.GetProperty("hsms").EnumerateArray().Sum(hsm => hsm.GetProperty("last_event").GetInt64()), lines.Count);

        _cli.AsAdmin("audit", "export", "--path", Export);
        File.WriteAllLines(Certificates, ids.Select(id => File.ReadAllText(Path.Combine(Export, id, "hsm.crt"))));
        Assert.Equal(ids, Texts(CommandLine.Data(Offline()).GetProperty("hsms"), "hsm"));
        Assert.Equal(ids, Texts(CommandLine.Data(Offline("--anchor", Export)).GetProperty("hsms"), "hsm"));
        var live = _cli.AsAdmin("audit", "verify", "--path", Export, "--anchor", "live");
        Assert.All(live.GetProperty("hsms").EnumerateArray(), hsm => Assert.True(hsm.GetProperty("behind_live").GetUInt64() > 0));

        var segment = Directory.GetFiles(Path.Combine(Export, ids[1]), "segment-*").Order(StringComparer.Ordinal).First();
        var bytes = File.ReadAllBytes(segment);
        bytes[200] ^= 1;
        File.WriteAllBytes(segment, bytes);
        var changed = Offline();
        Assert.Equal(1, changed.ExitCode);
        Assert.Contains($"{Path.Combine(Export, ids[1])}: NOT INTACT", changed.Output, StringComparison.Ordinal);
        Assert.DoesNotContain(ids[0], changed.Output, StringComparison.Ordinal);
        CommandLine.Data(Offline("--hsm", ids[0]));

        var anchor = _scratch["end.json"];
        File.Copy(Path.Combine(Export, ids[1], "end.json"), anchor);
        Directory.Delete(Path.Combine(Export, ids[1]), recursive: true);
        var anchored = Offline("--anchor", anchor);
        CommandLine.Incomplete(anchored);
        Assert.Contains($"has a head of {ids[1]}", anchored.Errors, StringComparison.Ordinal);
        var partial = CommandLine.Incomplete(_cli.Run(["audit", "verify", "--path", Export], "admin", _cli.AdminPin));
        Assert.Equal([ids[1]], Texts(partial.GetProperty("missing_hsms"), "hsm"));
        var offline = Offline();
        CommandLine.Incomplete(offline);
        Assert.Contains($"The log of {ids[1]} is not in", offline.Errors, StringComparison.Ordinal);
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static string[] Texts(JsonElement list, string name) => [.. list.EnumerateArray().Select(element => Text(element, name))];

    private static List<JsonElement> Events(JsonElement page) => [.. page.GetProperty("events").EnumerateArray()];

    private static string Name(JsonElement e) => $"{Text(e, "hsm")} {e.GetProperty("sequence")}";

    private JsonElement AssertHsms(string command, string field, params string[] expected)
    {
        var answer = _cli.AsUser("cluster", command);
        Assert.Equal(expected, Texts(answer.GetProperty("hsms"), field));
        return answer;
    }

    // Verification needs only the exported folder and the certificates, no configuration and no HSM.
    private Finished Offline(params string[] arguments) =>
        Programs.Run(
            CommandLine.Executable,
            ["audit", "verify", "--path", Export, "--certificate", Certificates, .. arguments],
            new Dictionary<string, string> { ["HOME"] = Export }
        );
}
