using System.Text.Json.Nodes;
using Strongroom.Aws.Logging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Servers;

public sealed class CommandEventsTests : EmptyDeployment
{
    [Fact]
    public void Read_returns_the_last_complete_event_of_each_ended_command()
    {
        var events = new CommandEvents(Layout);
        var logged = new JsonObject { ["eventID"] = "id", ["eventTime"] = "begun" };
        using (var file = events.Begin(logged))
        {
            logged["eventTime"] = "ended";
            CommandEvents.Write(file, logged);
            file.Write("{\"cut"u8);
            Assert.Empty(events.Read());
            var running = Assert.Single(Directory.GetFiles(At("commands")));
            Assert.Matches(@"/\d{18}-id\.event$", running);
            Assert.Equal(PrivateFile.OwnerOnly, File.GetUnixFileMode(running));
            Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("commands")));
        }

        Put("commands/0-damaged.event", "{}\n");

        Assert.Collection(
            events.Read(),
            damaged => Assert.Equal("OutcomeUnknown", (string?)damaged.Event["errorCode"]),
            ended => Assert.Equal("ended", (string?)ended.Event["eventTime"])
        );
    }

    [Fact]
    public void MoveTo_logs_each_event_in_order_with_a_plausible_time_and_deletes_its_file()
    {
        string[] claimed = ["2020-01-01T00:00:00Z", "2029-12-30T00:00:00Z", "2040-01-01T00:00:00Z", "unknown"];
        foreach (var (index, time) in claimed.Index())
        {
            var logged = CallLog.CreateInternalEvent("admin", "Command", "Test", new(), Now);
            logged["eventTime"] = time;
            Put($"commands/{index}.event", logged.ToJsonString() + "\n");
        }

        using (var log = new CallLog(() => Directory.CreateDirectory(At("trail")).FullName, new TestClock()))
        {
            new CommandEvents(Layout).MoveTo(log, Now.AddDays(-3), Now);
        }

        var lines = File.ReadAllLines(Assert.Single(Directory.GetFiles(At("trail"), "*.jsonl")));
        var times = lines.Select(line => (string?)JsonNode.Parse(line)!["eventTime"]).OfType<string>();
        Assert.Equal(["2029-12-29", "2029-12-30", "2030-01-01", "2030-01-01"], times.Select(time => time[..10]));
        Assert.Equal("", Names("commands"));
    }

    [Theory]
    [InlineData(256 << 10, null)]
    [InlineData((256 << 10) + 1, "OutcomeUnknown")]
    public void Event_counts_as_damaged_only_above_the_limit(int length, string? error)
    {
        Put("commands/0.event", """{"eventTime":"now"}""".PadRight(length - 1) + "\n");

        Assert.Equal(error, (string?)Assert.Single(new CommandEvents(Layout).Read()).Event["errorCode"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{\n")]
    [InlineData("[]\n")]
    [InlineData("{\"eventTime\":1,\"eventTime\":2}\n")]
    public void Damaged_event_is_logged_with_the_name_and_time_of_its_file(string text)
    {
        File.SetLastWriteTimeUtc(Put("commands/0.event", text), Now.UtcDateTime);
        Put("commands/1-not-renamed-yet");

        var logged = Assert.Single(new CommandEvents(Layout).Read()).Event;

        Assert.Equal("DamagedEvent OutcomeUnknown", $"{logged["eventName"]} {logged["errorCode"]}");
        Assert.Equal("0.event", (string?)logged["requestParameters"]!["file"]);
        Assert.Equal("2030-01-01T00:00:00.000Z", (string?)logged["eventTime"]);
    }

    [Fact]
    public void Begin_fails_and_leaves_no_file_when_the_event_cannot_be_written()
    {
        var logged = new JsonObject { ["eventID"] = "id", ["invalid"] = double.NaN };

        Assert.NotNull(Record.Exception(() => new CommandEvents(Layout).Begin(logged).Dispose()));

        Assert.Equal("", Names("commands"));
    }

    [Fact]
    public void MoveTo_needs_the_log_only_for_an_event_and_keeps_the_event_when_the_log_fails()
    {
        var events = new CommandEvents(Layout);
        using var log = new CallLog(() => throw new IOException("full"), new TestClock());
        events.MoveTo(log, Now, Now);
        Put("commands/0.event", "{}\n");

        Assert.Throws<IOException>(() => events.MoveTo(log, Now, Now));

        Assert.Equal("0.event", Names("commands"));
    }
}
