using System.Diagnostics;
using System.Security.Cryptography;
using Strongroom.Store.Etcd;

namespace Strongroom.Store.Tests.Etcd;

/// <summary>Follows the instructions in docs/operate/etcd.md, but on one machine, with loopback addresses and other folders.</summary>
[SystemTest(Needs.Etcd)]
public sealed class EtcdPageTests : IAsyncLifetime
{
    private readonly TestFolder _folder = new();
    private readonly string _network = $"127.{RandomNumberGenerator.GetInt32(1, 255)}.{RandomNumberGenerator.GetInt32(1, 255)}.";
    private readonly Dictionary<string, Process> _members = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var name in _members.Keys.ToList())
        {
            await StopAsync(name);
        }
        _folder.Dispose();
    }

    [Fact]
    public async Task Commands_of_the_manual_set_up_etcd_free_space_and_replace_members()
    {
        var page = (await File.ReadAllTextAsync(Path.Combine(Repository.Folder, "docs", "operate/etcd.md"), Cancel))
            .Replace("10.0.0.", _network, StringComparison.Ordinal)
            .Replace("/etc/etcd", _folder.Path, StringComparison.Ordinal)
            .Replace(
                "ETCD_HEARTBEAT_INTERVAL=50\nETCD_ELECTION_TIMEOUT=500",
                "ETCD_HEARTBEAT_INTERVAL=300\nETCD_ELECTION_TIMEOUT=3000",
                StringComparison.Ordinal
            ) // see SharedEtcd
            .Replace("=IP:%s", "=IP:%s,IP:127.0.0.1", StringComparison.Ordinal); // where members on one machine come from

        // The suite lab-runbooks runs the blocks that call strongroom.
        string[] forEtcd = [.. Blocks(page, "sh").Where(block => !block.Contains("strongroom ", StringComparison.Ordinal))];
        if (forEtcd is not [var certificates, var health, var replace, var room, var removal] || Blocks(page, "ini") is not [var settings, var joining])
        {
            throw new InvalidOperationException("the page has other blocks than this test knows");
        }
        await ShellAsync(certificates);
        foreach (var (name, host) in ((string, int)[])[("etcd-a", 1), ("etcd-b", 2), ("etcd-c", 3)])
        {
            Start(name, host, settings);
        }
        await ShellAsync(health.Replace("etcdctl endpoint health", "until etcdctl endpoint health; do sleep 0.2; done", StringComparison.Ordinal));

        var kind = new EtcdStoreKind();
        var files = $"ca={_folder.Path}/ca.crt&cert={_folder.Path}/hsm-host.crt&key={_folder.Path}/hsm-host.key";
        var location = $"etcd://{_network}1:2379,{_network}2:2379,{_network}3:2379/cluster-6xgdfb7von7?{files}";
        await SharedEtcd.CreateAsync(kind, location);
        await using (var store = await kind.OpenAsync(location, Cancel))
        {
            await store.CommitAsync(new([], [StoreOperation.Put("a", new byte[1])]), Cancel);
            var before = await store.CommitAsync(new([], [StoreOperation.Put("a", new byte[1])]), Cancel);
            await ShellAsync(health + room);
            Assert.Equal(before.Revision, (await store.ReadAsync(new(""), Cancel)).Compacted);
        }
        await ShellAsync(health + removal);
        Assert.False(await kind.ExistsAsync(location, Cancel));

        await SharedEtcd.CreateAsync(kind, location);
        await using var kept = await kind.OpenAsync(location, Cancel);
        await StopAsync("etcd-c");
        var certify = certificates[
            certificates.IndexOf("certify() {", StringComparison.Ordinal)..(certificates.IndexOf("\n}\n", StringComparison.Ordinal) + 3)
        ];
        await ShellAsync($"{certify}certify etcd-d {_network}4");
        var variables = string.Concat(health.Split('\n').Where(line => line.StartsWith("export ", StringComparison.Ordinal)).Select(line => line + "\n"));

        // If the lost member was the leader, the others first elect a new one. etcd refuses a new member until the others have been connected for 5 s.
        var (removed, added) = (
            replace[..replace.IndexOf("etcdctl member add", StringComparison.Ordinal)],
            replace[replace.IndexOf("etcdctl member add", StringComparison.Ordinal)..]
        );
        await ShellAsync($"{variables}export ETCDCTL_ENDPOINTS={_network}1:2379,{_network}2:2379; until etcdctl endpoint health; do sleep 0.2; done");
        await ShellAsync($"{variables}{removed}until {added.Trim()}; do sleep 1; done");
        Start("etcd-d", 4, settings, joining);
        await WaitForAsync(kept, "etcd-a", "etcd-b", "etcd-d");

        await StopAsync("etcd-a");
        await StopAsync("etcd-d");
        await StopAsync("etcd-b");
        Start("etcd-b", 2, settings, "ETCD_FORCE_NEW_CLUSTER=true");
        await WaitForAsync(kept, "etcd-b");
        await StopAsync("etcd-b");
        Start("etcd-b", 2, settings);
        await ShellAsync($"{variables}export ETCDCTL_ENDPOINTS={_network}2:2379; until etcdctl endpoint health; do sleep 0.2; done");

        // The answer to the first commit may be missing, because its connection went to the stopped process.
        var first = await kept.CommitAsync(new([], [StoreOperation.Put("b", new byte[1])]), Cancel);
        Assert.True(
            first.Status == CommitStatus.Committed
                || (await kept.CommitAsync(new([], [StoreOperation.Put("b", new byte[1])]), Cancel)).Status == CommitStatus.Committed
        );
    }

    // Waits until a running store has exactly these members, and each answers.
    private static async Task WaitForAsync(IStore store, params string[] members)
    {
        await Waiting.ForAsync(
            () => Task.FromResult(store.Members),
            now => now.All(member => member.Trouble is null) && now.Select(member => member.Name).Order().SequenceEqual(members),
            now => string.Join("; ", now)
        );
    }

    // Uses the page's settings for etcd-a, adapted to another member. Later blocks replace lines of earlier ones.
    private void Start(string name, int host, params string[] blocks)
    {
        var start = new ProcessStartInfo("etcd", ["--logger", "zap", "--log-outputs", _folder.File($"{name}.log")]) { RedirectStandardError = true };
        foreach (var line in blocks.SelectMany(block => block.Trim().Split('\n')))
        {
            var setting = (
                line.StartsWith("ETCD_INITIAL_CLUSTER=", StringComparison.Ordinal)
                    ? line
                    : line.Replace("etcd-a", name, StringComparison.Ordinal).Replace($"{_network}1:", $"{_network}{host}:", StringComparison.Ordinal)
            )
                .Replace("/var/lib/etcd/strongroom", _folder.File($"data-{name}"), StringComparison.Ordinal)
                .Split('=', 2);
            start.Environment[setting[0]] = setting[1];
        }
        _members[name] = Process.Start(start)!;
        _members[name].BeginErrorReadLine();
    }

    private async Task StopAsync(string name)
    {
        _members.Remove(name, out var member);
        member!.Kill();
        await member.WaitForExitAsync(CancellationToken.None);
        member.Dispose();
    }

    private static string[] Blocks(string page, string language) =>
        [.. page.Split($"\n```{language}\n").Skip(1).Select(block => block.Split("\n```")[0] + "\n")];

    private async Task ShellAsync(string commands)
    {
        var start = new ProcessStartInfo("timeout", ["180", "bash", "-euo", "pipefail", "-c", commands])
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["ETCDCTL_COMMAND_TIMEOUT"] = "30s", ["ETCDCTL_DIAL_TIMEOUT"] = "30s" },
        };
        using var shell = Process.Start(start)!;
        var error = shell.StandardError.ReadToEndAsync(Cancel);
        var output = await shell.StandardOutput.ReadToEndAsync(Cancel);
        await shell.WaitForExitAsync(Cancel);
        Assert.True(shell.ExitCode == 0, output + await error);
    }
}
