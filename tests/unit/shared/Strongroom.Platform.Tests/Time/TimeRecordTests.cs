namespace Strongroom.Platform.Tests.Time;

/// <summary>
/// A waiting period must end after its real time has passed, whatever the wall clock says. The tests simulate clocks that jump, stop or are
/// wrong.
/// </summary>
public sealed class TimeRecordTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1),
        Day = TimeSpan.FromDays(1),
        Week = TimeSpan.FromDays(7);

    private DateTimeOffset _wall = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private (Guid Id, TimeSpan Uptime) _boot = (Guid.NewGuid(), TimeSpan.FromDays(3));
    private TimeRecord _time;

    public TimeRecordTests() => _time = TimeRecord.Begin(_boot.Id, _boot.Uptime, _wall, _wall);

    [Fact]
    public void Waiting_period_ends_after_its_time()
    {
        var end = _wall + Week;
        Run(Week - Hour);
        Assert.False(_time.IsOver(end, Week));
        Run(Hour);
        Assert.True(_time.IsOver(end, Week));
    }

    [Fact]
    public void Clock_jumps_neither_end_nor_delay_a_waiting_period()
    {
        var before = _wall + Week;
        Run(Day);
        _wall += 100 * Day;
        var during = _wall + Week;
        Run(Day);
        Assert.False(_time.IsOver(before, Week));
        _wall -= 100 * Day;
        var after = _wall + Week;
        Run(4 * Day);
        Assert.False(_time.IsOver(before, Week));
        Run(Day);
        Assert.True(_time.IsOver(before, Week));
        Assert.False(_time.IsOver(after, Week));
        Run(2 * Day);
        Assert.True(_time.IsOver(after, Week));

        // The waiting period has a date that the clock has not reached again.
        Assert.False(_time.IsOver(during, Week));
    }

    [Fact]
    public void Many_small_clock_jumps_do_not_end_a_waiting_period()
    {
        var end = _wall + Week;
        for (var i = 0; i < 40; i++)
        {
            _wall += 5 * Hour;
            Run(Hour / 6);
        }

        Assert.True(_wall > end);
        Assert.False(_time.IsOver(end, Week));
        Run(Week);
        Assert.True(_time.IsOver(end, Week));
    }

    [Fact]
    public void Waiting_period_has_its_full_length_when_it_begins_while_the_clock_is_behind()
    {
        var right = _wall;
        Run(Day);
        _wall = DateTimeOffset.UnixEpoch;
        var end = _wall + Week;
        Run(Hour);
        _wall = right + Day;
        Run(6 * Day);
        Assert.False(_time.IsOver(end, Week));
        Run(Day);
        Assert.True(_time.IsOver(end, Week));
        Assert.True(_time.IsOver(right + Week, Week));
    }

    [Fact]
    public void Weeks_without_power_are_counted_within_days()
    {
        var end = _wall + (4 * Week);
        Restart(off: 3 * Week);
        var later = _wall + Week;
        Run(2 * Day);
        Assert.Equal(1, _time.Owed / Week, 1);
        Run(2 * Day);
        Assert.Equal(TimeSpan.Zero, _time.Owed);
        Assert.False(_time.IsOver(end, 4 * Week));
        Run(3 * Day);
        Assert.True(_time.IsOver(end, 4 * Week));
        Assert.True(_time.IsOver(later, Week));
        Assert.Single(_time.Jumps);
    }

    [Fact]
    public void Waiting_period_continues_when_the_clock_is_wrong_after_each_start()
    {
        var end = _wall + Week;
        for (var i = 0; i < 20; i++)
        {
            Restart(off: 10 * Day);
            Run(Hour / 6);
            Assert.False(_time.IsOver(end, Week));
            _wall -= 10 * Day;
            Run(Hour / 6);
            Assert.False(_time.IsOver(end, Week));
        }
    }

    [Fact]
    public void Waiting_period_loses_no_time_when_the_machine_gets_its_time_from_the_network()
    {
        var end = _wall + (4 * Week);
        for (var i = 0; i < 3; i++)
        {
            var on = _wall + Week;
            _wall = DateTimeOffset.UnixEpoch;
            Restart(off: TimeSpan.Zero);
            Run(Hour / 6);
            _wall = on + (Hour / 6);
            Run(Hour);
        }

        Run(6 * Day);
        Assert.False(_time.IsOver(end, 4 * Week));
        Run(Day);
        Assert.True(_time.IsOver(end, 4 * Week));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(-100)]
    public void First_check_with_a_wrong_clock_does_not_end_a_waiting_period(int days)
    {
        var (last, end) = (_wall, _wall + Day);
        _wall += days * Day;
        _time = TimeRecord.Begin(_boot.Id, _boot.Uptime, _wall, last);
        Run(2 * Hour);
        Assert.False(_time.IsOver(end, Week));
        _wall -= days * Day;
        Run(2 * Hour);
        Assert.False(_time.IsOver(end, Week));

        // Nobody knows how much time passed before. So the waiting period may start again.
        Run(Week);
        Assert.True(_time.IsOver(end, Week));
    }

    [Theory]
    [InlineData(-3)]
    [InlineData(-300)]
    [InlineData(3)]
    public void Rounded_date_from_just_after_a_jump_is_not_old(int days)
    {
        Run(Week + TimeSpan.FromMilliseconds(500));
        _wall += days * Day;
        var stored = DateTimeOffset.FromUnixTimeSeconds(_wall.ToUnixTimeSeconds());
        Run(Hour);
        Assert.InRange(_time.Since(stored), Hour, Hour + TimeSpan.FromSeconds(1));
    }

    // Simulates a process that checks the time regularly.
    private void Run(TimeSpan time)
    {
        for (var left = time; left > TimeSpan.Zero; left -= Hour / 12)
        {
            var step = left < Hour / 12 ? left : Hour / 12;
            _wall += step;
            _boot.Uptime += step;
            _time = _time.Look(_boot.Id, _boot.Uptime, _wall);
        }
    }

    private void Restart(TimeSpan off)
    {
        _wall += off;
        _boot = (Guid.NewGuid(), TimeSpan.FromSeconds(30));
        _time = _time.Look(_boot.Id, _boot.Uptime, _wall);
    }
}
