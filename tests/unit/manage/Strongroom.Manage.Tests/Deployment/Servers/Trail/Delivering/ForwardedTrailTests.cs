using System.IO.Compression;
using System.Text;
using Strongroom.Audit;
using Strongroom.AuditReceivers;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Servers.Trail.Delivering;
using Strongroom.Trail;

namespace Strongroom.Manage.Tests.Deployment.Servers.Trail.Delivering;

public sealed class ForwardedTrailTests : IDisposable
{
    private static readonly DateTimeOffset Called = new(2029, 5, 6, 7, 8, 9, TimeSpan.Zero);

    private readonly TemporaryDirectory _folder = new();
    private readonly TestClock _clock = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Message_has_the_time_severity_and_operation_of_its_call()
    {
        string[] lines = [Line("Get-Key 2"), Line(new string('x', 33), "Denied"), Line(""), """{"eventTime":"soon"}"""];
        Write("0001.jsonl", lines);
        Write("0002.jsonl.gz", "not gzip");
        using var trail = Open();

        var messages = await trail.ReadAsync(10, Cancel);

        ForwardedMessage[] expected =
        [
            new(Called, Severity.Informational, "machine", 0, "GetKey2", lines[0]),
            new(Called, Severity.Warning, "machine", 0, new string('x', 32), lines[1]),
            new(Called, Severity.Informational, "machine", 0, "-", lines[2]),
            new(_clock.Now, Severity.Critical, "machine", 0, "DamagedEvent", """{"line":"{\u0022eventTime\u0022:\u0022soon\u0022}"}"""),
            new(_clock.Now, Severity.Critical, "machine", 0, "MissingCalls", """{"part":"2030-01-01.0002","cause":"damaged"}"""),
        ];
        Assert.Equal(expected, messages);
    }

    [Fact]
    public async Task Restart_repeats_only_the_batches_that_were_not_acknowledged()
    {
        Write("0001.jsonl", Line("A"), Line("B"), Line("C"));
        using var trail = Open();
        Assert.Equal("A", await ReadAsync(trail, 1));
        trail.Acknowledge();
        Assert.Equal("B", await ReadAsync(trail, 1));
        Assert.False(trail.IsAtEnd);

        trail.SavePosition();

        using var restarted = Open();
        using var other = Open("other");
        Assert.Equal("B C", await ReadAsync(restarted, 10));
        Assert.True(restarted.IsAtEnd);
        Assert.Equal("A B C", await ReadAsync(other, 10));
    }

    [Fact]
    public async Task Batch_ends_after_a_megabyte()
    {
        var error = new string('x', 1 << 18);
        Write("0001.jsonl", Line("A", error), Line("B", error), Line("C", error), Line("D", error), Line("E"));
        using var trail = Open();

        Assert.Equal("A B C D", await ReadAsync(trail, 10));
        Assert.Equal("E", await ReadAsync(trail, 10));
    }

    [Fact]
    public async Task Signed_head_follows_the_calls_once()
    {
        using var log = new TrailLog(_folder.Path, long.MaxValue, _clock);
        var head = new AuditHead("cluster", "trail-a", 0, 1, default, Called, new byte[1]);
        var marker = new TrailMarker(log, (_, _) => Task.FromResult<MarkSignature?>(new(default, "hsm-a", head)), _clock) { Writer = () => ("a", "") };
        log.Append(Encoding.UTF8.GetBytes(CallLog.CreateInternalEvent("app", "AwsApiCall", "Call", [], _clock.Now).ToJsonString()));
        await marker.RunAsync(isLast: true, Cancel);
        using var trail = Open();

        var messages = await trail.ReadAsync(10, Cancel);

        Assert.Equal(new ForwardedMessage(Called, Severity.Informational, "machine", 0, "Head", head.ToJson()), messages[^1]);
        Assert.Empty(await trail.ReadAsync(10, Cancel));
    }

    [Theory]
    [InlineData("jsonl.gz", "D E")]
    [InlineData("changes.gz", "C D MissingCalls E")]
    [InlineData("marks", "MissingCalls E")]
    [InlineData("damaged", "B MissingCalls E")]
    [InlineData("deleted", "B E")]
    public async Task Reading_continues_when_the_present_part_gets_another_form(string form, string expected)
    {
        await File.WriteAllLinesAsync(_folder["2029-12-31.0001.jsonl"], [Line("A")], Cancel);
        Write("0001.jsonl", Line("B"));
        Write("0002.jsonl", Line("C"));
        using var trail = Open();
        Assert.Equal("A B C", await ReadAsync(trail, 10));

        File.Delete(_folder["2030-01-01.0002.jsonl"]);
        Write("0003.jsonl", Line("E"));
        switch (form)
        {
            case "jsonl.gz" or "changes.gz":
                Compress($"0002.{form}", $"{Line("C")}\n{Line("D")}\n");
                break;
            case "marks":
                Write("0002.marks");
                break;
            case "damaged":
                Write("0002.jsonl.gz", "not gzip");
                break;
        }

        Assert.Equal(expected, await ReadAsync(trail, 10));
    }

    [Fact]
    public async Task New_receiver_gets_a_notice_for_a_thinned_part_but_not_for_an_expired_one()
    {
        Write("0001.marks");
        Compress("0002.changes.gz", Line("A") + "\n");
        using var trail = Open();

        var messages = await trail.ReadAsync(10, Cancel);

        Assert.Equal("A MissingCalls", string.Join(' ', messages.Select(message => message.Operation)));
        Assert.Equal("""{"part":"2030-01-01.0002","cause":"deleted from this machine"}""", messages[1].Json);
    }

    private static string Line(string operation, string error = "") =>
        $$"""{"eventTime":"2029-05-06T07:08:09Z","eventName":"{{operation}}","errorCode":"{{error}}"}""";

    private static async Task<string> ReadAsync(ForwardedTrail trail, int most) =>
        string.Join(' ', (await trail.ReadAsync(most, Cancel)).Select(message => message.Operation));

    private void Compress(string part, string text)
    {
        using var file = File.Create(_folder[$"2030-01-01.{part}"]);
        using var gzip = new GZipStream(file, CompressionLevel.Fastest);
        gzip.Write(Encoding.UTF8.GetBytes(text));
    }

    private ForwardedTrail Open(string receiver = "siem") => new(_folder.Path, "machine", new(_folder.Path, receiver, "siem.test:1"), _clock);

    private void Write(string part, params string[] lines) => File.WriteAllLines(_folder[$"2030-01-01.{part}"], lines);
}
