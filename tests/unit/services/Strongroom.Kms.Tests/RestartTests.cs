using System.Text.Json.Nodes;
using Strongroom.Aws.Serving;
using Strongroom.Faults;
using Strongroom.Trail;

namespace Strongroom.Kms.Tests;

/// <summary>A KMS that stops and restarts, and one whose records have changed in between.</summary>
[SystemTest(Needs.Processes)]
public sealed class RestartTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    private Task<Trouble?> FindTroubleAsync() => _world.Kms.FindTroubleAsync(TestContext.Current.CancellationToken);

    [Fact]
    public async Task Calls_fail_and_the_status_gives_the_reason_while_the_call_log_is_unwritable()
    {
        // Dangling links block the creation of tomorrow's file, even if midnight passes during the test.
        _world.PassUntil(TimeSpan.FromDays(1));
        var today = DateOnly.FromDateTime(_world.Clock.GetUtcNow().UtcDateTime);
        string[] links = [.. Enumerable.Range(0, 2).Select(day => Path.Combine(_world.Folder, "kms", "trail", $"{today.AddDays(day):yyyy-MM-dd}.0001.jsonl"))];
        Array.ForEach(links, link => File.CreateSymbolicLink(link, Path.Combine(_world.Folder, "nowhere", "file")));
        Assert.Equal("the trail can't be written", (await FindTroubleAsync())?.Reason);
        Assert.Contains("the trail can't be written", (await _world.CallAsync("ListKeys")).Message, StringComparison.Ordinal);
        Assert.Contains("the trail can't be written", (await _world.CallAsync("CreateKey")).Message, StringComparison.Ordinal);
        var (serves, text) = _world.Kms.Status;
        Assert.False(serves);
        Assert.StartsWith("the trail can't be written", text, StringComparison.Ordinal);
        Array.ForEach(links, File.Delete);
        Assert.Null(await FindTroubleAsync());
        Assert.Empty((await _world.CallAsync("ListKeys")).Ok["Keys"]!.AsArray());
        Assert.True(_world.Kms.Status.IsServing);
    }

    [Fact]
    public async Task KMS_uses_the_HSMs_of_a_restored_cluster_when_all_known_HSMs_are_gone()
    {
        var gone = new NetworkPath(_world.Hsm.Options.Hsms[0]);
        _world.PathToHsm = gone.EndPoint;
        await _world.RestartAsync();
        var encrypt = new JsonObject { ["KeyId"] = await _world.KeyAsync(), ["Plaintext"] = "aGk=" };
        Assert.Null(await FindTroubleAsync());
        await gone.DisposeAsync();
        Assert.Equal("the HSMs can't be used", (await FindTroubleAsync())?.Reason);
        _world.PathToHsm = null;
        await Waiting.UntilAsync(async () => (await _world.CallAsync("Encrypt", (JsonObject)encrypt.DeepClone())).Result == "OK");
    }

    [Fact]
    public async Task Restart_keeps_the_state_and_refuses_outdated_records()
    {
        var key = await _world.KeyAsync();
        var blob = (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!;
        var records = Path.Combine(_world.Folder, "kms", "records");
        var yesterday = Path.Combine(_world.Folder, "yesterday");
        await _world.RestartAsync(() => Copy(records, yesterday, "kms.db*"));
        Assert.Equal("aGk=", (await DecryptAsync()).Ok["Plaintext"]!.GetValue<string>());
        var use = (await _world.CallAsync("GetKeyLastUsage", new JsonObject { ["KeyId"] = key })).Ok["KeyLastUsage"]!;
        Assert.Equal("Decrypt", use["Operation"]!.GetValue<string>());
        Assert.Contains(TrailSearch.All.Read(Path.Combine(_world.Folder, "kms", "trail")), line =>
            line.Contains($"\"eventID\":\"{use["CloudTrailEventId"]}\"", StringComparison.Ordinal)
            && line.Contains("\"eventName\":\"Decrypt\"", StringComparison.Ordinal)
        );
        Assert.Equal(
            (4L, null),
            TrailVerifier.Run(Path.Combine(_world.Folder, "kms", "trail"), new([])) is var verdict ? (verdict.Calls, verdict.Break) : default
        );

        // The cluster gets another key for TLS, and the connections to its HSM end.
        await _world.Hsm.ExchangeKeyAsync();
        await _world.Hsm.RestartAsync();
        await Waiting.UntilAsync(async () => (await DecryptAsync()).Body["Plaintext"]?.GetValue<string>() == "aGk=");

        // A key that is disabled must not be enabled again by an older copy.
        Assert.Equal("OK", (await _world.CallAsync("DisableKey", new JsonObject { ["KeyId"] = key })).Result);
        Assert.Contains($"\"ARN\":\"{_world.Arn(key)}\"", TrailSearch.All.Read(Path.Combine(_world.Folder, "kms", "trail")).Last(), StringComparison.Ordinal);
        await _world.RestartAsync(
            () =>
            {
                Array.ForEach(Directory.GetFiles(records, "kms.db*"), File.Delete);
                Copy(yesterday, records, "kms.db*");
            },
            serves: false
        );

        // While the KMS retries, it reports that it is reading the records.
        Answer refused = null!;
        await Waiting.UntilAsync(async () => (refused = await DecryptAsync()).Message.Contains("older", StringComparison.Ordinal));
        Assert.Equal("KeyUnavailableException", refused.Result);

        Task<Answer> DecryptAsync() => _world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = blob.DeepClone() });
    }

    [Fact]
    public async Task Records_whose_anchor_is_missing_are_refused_and_closed()
    {
        var records = Path.Combine(_world.Folder, "kms", "records");
        await _world.RestartAsync(() => File.Delete(Path.Combine(records, "anchor")), serves: false);

        // The KMS opens the records again at each retry, and its status changes meanwhile. So the open files are listed between two retries.
        string?[] open = [];
        await Waiting.UntilAsync(() =>
        {
            var wasRefused = IsRefused();
            open = [.. Directory.GetFiles("/proc/self/fd").Select(file => new FileInfo(file).LinkTarget)];
            return Task.FromResult(wasRefused && IsRefused());
        });
        Assert.DoesNotContain(open, file => file?.StartsWith(records, StringComparison.Ordinal) ?? false);

        bool IsRefused() => _world.Kms.Status.Text.Contains("the anchor is missing", StringComparison.Ordinal);
    }

    private static void Copy(string from, string to, string pattern)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from, pattern))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)), overwrite: true);
        }
    }
}
