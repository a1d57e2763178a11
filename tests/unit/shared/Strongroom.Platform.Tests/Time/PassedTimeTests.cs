namespace Strongroom.Platform.Tests.Time;

/// <summary>What a process knows after a restart about the time that has passed.</summary>
public sealed class PassedTimeTests : IDisposable
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private readonly string _folder = Directory.CreateTempSubdirectory("sr-time-").FullName;
    private readonly TestClock _clock = new();

    private string Record => Path.Combine(_folder, "time.json");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Restart_keeps_the_passed_time_and_the_clock_jumps()
    {
        var end = _clock.Now + Week;
        Open();
        _clock.Advance(TimeSpan.FromDays(5));
        Assert.False(Open().IsOver(end, Week));
        _clock.Jump(TimeSpan.FromDays(30));
        Assert.False(Open().IsOver(end, Week));
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.False(Open().IsOver(end, Week));
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.True(Open().IsOver(end, Week));
        Assert.Equal(TimeSpan.FromDays(30), PassedTime.Read(Record)!.Jumps[^1].Ahead);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{")]
    [InlineData("{}")]
    [InlineData("""{"format":2}""")]
    public void Newest_file_shows_the_last_run_when_the_record_is_unreadable(string? damaged)
    {
        var end = _clock.Now + Week;
        File.WriteAllText(damaged is null ? Path.Combine(_folder, "other") : Record, damaged);
        File.SetLastWriteTimeUtc(damaged is null ? Path.Combine(_folder, "other") : Record, _clock.Now.UtcDateTime);
        _clock.Jump(TimeSpan.FromDays(100));
        var time = Open();
        Assert.False(time.IsOver(end, Week));
        Assert.Equal(TimeSpan.FromDays(100), time.Look().Owed);
    }

    [Fact]
    public void Program_continues_when_the_record_cannot_be_written()
    {
        var time = new PassedTime(Path.Combine(_folder, "missing", "time.json"), _clock, _clock.Boot);
        var end = _clock.Now + Week;
        _clock.Advance(Week);
        Assert.True(time.IsOver(end, Week));
    }

    private PassedTime Open() => new(Record, _clock, _clock.Boot);
}
