using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.AuditReceivers;
using Strongroom.Deployment.Servers.Trail.Delivering;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail;

/// <summary>The forwarder of both logs, with the files of a trail and a scripted receiver.</summary>
public sealed class ForwarderTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new();
    private readonly List<ForwardedMessage> _received = [];
    private readonly List<string> _reports = [];
    private Func<IReadOnlyList<ForwardedMessage>, Rejection?> _answer = _ => null;

    private string Folder => Directory.CreateDirectory(_folder["trail"]).FullName;

    private string Received => string.Join(' ', _received.Select(message => message.Operation));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Calls_arrive_once_over_batches_parts_and_a_restart()
    {
        string[] many = [.. Enumerable.Range(0, 1200).Select(number => $"N{number}")];
        Write("0001.jsonl.gz", many);
        Write("0002.jsonl", "A");
        await ForwardAsync();
        Write("0002.jsonl", "B");
        await ForwardAsync();

        Assert.Equal(string.Join(' ', many) + " A B", Received);
        Assert.Empty(_reports);
    }

    [Fact]
    public async Task Position_that_can_not_be_saved_repeats_nothing()
    {
        Directory.CreateDirectory(Path.Combine(Folder, "forwarded-siem"));
        await using var forwarder = Create();
        Write("0001.jsonl", "A");
        await RunAsync(forwarder);
        Write("0001.jsonl", "B");
        await RunAsync(forwarder);

        Assert.Equal("A B", Received);
        Assert.Contains("can't be saved", Assert.Single(_reports), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Damaged_and_thinned_parts_are_named_once_and_stop_nothing()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "2030-01-01.0001.jsonl.gz"), "this is not gzip", TestContext.Current.CancellationToken);
        Write("0002.changes.gz", "A");
        await ForwardAsync();

        Assert.Equal("MissingCalls A MissingCalls", Received);
    }

    [Theory]
    [InlineData("0001.jsonl")]
    [InlineData("0002.jsonl")]
    public async Task New_calls_arrive_after_the_log_was_cut(string next)
    {
        Write("0002.jsonl", "A", "B");
        await ForwardAsync();
        File.Delete(Path.Combine(Folder, "2030-01-01.0002.jsonl"));
        Write(next, "C");
        await ForwardAsync();

        Assert.Equal("A B C", Received);
    }

    [Theory]
    [InlineData("0001.jsonl", 1)]
    [InlineData("0002.jsonl", 1)]
    [InlineData("0002.jsonl", 2)]
    [InlineData("0002.jsonl", 3)]
    [InlineData("0002.jsonl.gz", 2)]
    public async Task New_calls_arrive_when_an_older_log_has_grown_past_the_position(string part, int count)
    {
        Write("0002.jsonl", "A", "B");
        await ForwardAsync();
        File.Delete(Path.Combine(Folder, "2030-01-01.0002.jsonl"));
        string[] calls = [.. Enumerable.Repeat("C", count)];
        Write(part, calls);
        Write("0003.jsonl", "D");
        await ForwardAsync();

        Assert.Equal($"A B {string.Join(' ', calls)} D", Received);
    }

    [Fact]
    public async Task Partial_success_is_reported_for_a_day_and_not_repeated()
    {
        _answer = _ => new(2, "too old");
        Write("0001.jsonl", "A", "B", "C");
        await using var forwarder = Create();
        await RunAsync(forwarder);

        Assert.Matches("2 of the 3 records from A at .* to C at .*too old", Assert.Single(_reports));
        Assert.Equal((2ul, true), (forwarder.Rejected, forwarder.IsRejecting));
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.False(forwarder.IsRejecting);
    }

    [Fact]
    public async Task Refused_record_is_shortened_or_named_and_the_others_arrive()
    {
        _answer = batch => batch.Any(message => message.Operation == "Bad" || message.Json.Length > 8000) ? new(null, "400") : null;
        Write("0001.jsonl", "A", "Bad", "B", "Long" + new string('.', 9000), "C");
        await ForwardAsync();

        Assert.Equal("A RejectedRecord B Long C", Received);
        Assert.Contains("the record Bad at 2030", Assert.Single(_reports), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HttpStatusCode.BadRequest)]
    [InlineData(HttpStatusCode.Unauthorized)]
    [InlineData(HttpStatusCode.ServiceUnavailable)]
    public async Task Receiver_that_refuses_everything_gets_everything_after_its_repair(HttpStatusCode status)
    {
        _answer = batch => OtlpAnswer.Read(status, "", batch.Count);
        Write("0001.jsonl", "A", "B", "C");
        await using var forwarder = Create();
        await RunAsync(forwarder);
        Assert.Contains(forwarder.Failure!, Assert.Single(_reports), StringComparison.Ordinal);

        _answer = _ => null;
        await RunAsync(forwarder);
        Assert.Equal("A B C", Received);
        Assert.Null(forwarder.Failure);
    }

    [Theory]
    [InlineData(200, """{"partialSuccess":{"rejectedLogRecords":"2","errorMessage":"no"}}""", 2)]
    [InlineData(200, """{"partialSuccess":{"rejectedLogRecords":99}}""", 5)]
    [InlineData(200, """{"partialSuccess":{"errorMessage":"only advice"}}""", 0)]
    [InlineData(200, "[]", 0)]
    [InlineData(204, "", 0)]
    public void Success_of_a_collector_can_reject_records(int status, string body, int rejected) =>
        Assert.Equal(rejected, OtlpAnswer.Read((HttpStatusCode)status, body, 5)?.Count ?? 0);

    [Theory]
    [InlineData("\"", "a", "\"")]
    [InlineData("\"", "ä😀", "\"")]
    [InlineData("\"", "\\uD83D\\uDE00\\\\\\u0022", "\"")]
    [InlineData("[", "\"a\",", "1]")]
    [InlineData("{", "\"a\":[],", "\"b\":1}")]
    [InlineData("{\"", "a", "\":1}")]
    [InlineData("1", "0", "")]
    public void Long_record_stays_JSON_and_keeps_the_caller_and_the_key(string start, string repeated, string end)
    {
        var value = start + string.Concat(Enumerable.Repeat(repeated, 8000)) + end;
        foreach (var user in Enumerable.Range(1, 20).Select(length => new string('u', length)))
        {
            var json = $$"""{"request":{"policy":{{value}},"keyId":"k"},"user":"{{user}}"}""";
            var shortened = new ForwardedMessage(default, Severity.Informational, "a", 0, "PutKeyPolicy", json).Shorten().Json;

            Assert.InRange(Encoding.UTF8.GetByteCount(shortened), 1, 7680);
            var read = JsonNode.Parse(shortened)!;
            Assert.Equal($"{user} k {Encoding.UTF8.GetByteCount(json)}", $"{read["user"]} {read["request"]!["keyId"]} {read["shortenedFrom"]}");
            Assert.DoesNotContain("\\uFFFD", read.ToJsonString(), StringComparison.Ordinal);
        }
    }

    private Forwarder Create() =>
        new("siem", new Receiver(this), new ForwardedTrail(Folder, "a", new(Folder, "siem", "siem.test:1"), _clock), _reports.Add, _clock);

    private async Task ForwardAsync()
    {
        await using var forwarder = Create();
        await RunAsync(forwarder);
    }

    private async Task RunAsync(Forwarder forwarder)
    {
        for (var step = 0; step < 5; step++)
        {
            _clock.Advance(await forwarder.StepAsync(TestContext.Current.CancellationToken));
        }
    }

    private void Write(string part, params string[] operations)
    {
        using var file = File.Open(Path.Combine(Folder, "2030-01-01." + part), FileMode.Append);
        using Stream content = part.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionLevel.Fastest) : file;
        foreach (var operation in operations)
        {
            content.Write(Encoding.UTF8.GetBytes($$"""{"eventTime":"2030-01-01T00:00:00Z","eventName":"{{operation}}"}""" + "\n"));
        }
    }

    private sealed class Receiver(ForwarderTests test) : IReceiver
    {
        public Task<Rejection?> SendAsync(IReadOnlyList<ForwardedMessage> items, CancellationToken cancel)
        {
            var rejection = test._answer(items);
            test._received.AddRange(rejection is null ? items : []);
            return Task.FromResult(rejection);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
