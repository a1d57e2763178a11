using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Status;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class ClockStatusTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Guid Boot = Guid.NewGuid();

    [Fact]
    public void Correct_clock_is_not_reported()
    {
        using var folder = new TemporaryDirectory();
        Assert.Null(ClockStatus.Read(new Layout(folder.Path)));
        Assert.Null(ClockStatus.FromTimeRecord(At(uptime: 5, ahead: 0)));
    }

    [Fact]
    public void Clock_jump_is_reported_until_its_delay_is_over()
    {
        var jumped = At(uptime: 5, ahead: 10);
        var status = ClockStatus.FromTimeRecord(jumped)!;
        Assert.Equal((TimeSpan.FromDays(10), Start + TimeSpan.FromDays(3)), (status.Late, status.Jumped));
        Assert.Contains("jumped ahead on 2026-01-04, so what is to be deleted waits up to 10 days longer", status.Text, StringComparison.Ordinal);
        Assert.Null(ClockStatus.FromTimeRecord(jumped.Look(Boot, TimeSpan.FromDays(6), Start + TimeSpan.FromDays(6))));
        Assert.Null(ClockStatus.FromTimeRecord(jumped.Look(Boot, TimeSpan.FromDays(50), Start + TimeSpan.FromDays(60))));
    }

    [Fact]
    public void Time_without_power_is_reported_until_it_is_caught_up()
    {
        var status = ClockStatus.FromTimeRecord(At(uptime: 5, ahead: 0).Look(Guid.NewGuid(), TimeSpan.FromMinutes(1), Start + TimeSpan.FromDays(25)))!;
        Assert.Equal((TimeSpan.FromDays(20), null), (status.Late, status.Jumped));
        Assert.StartsWith("the machine was off, so", status.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(46.2, "up to 47 hours")]
    [InlineData(48, "up to 2 days")]
    [InlineData(49, "up to 3 days")]
    public void Delay_is_rounded_up(double hours, string text) =>
        Assert.Contains(text, new ClockStatus(TimeSpan.FromHours(hours), null).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(2, 5)]
    [InlineData(5, 2)]
    public void Longer_delay_of_the_backups_and_the_KMS_is_reported(int ofBackups, int ofKms)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder.Path);

        // The dates of files beside a new record would count as time without power.
        Jump(layout.TimeFile, ofBackups);
        Directory.CreateDirectory(folder["kms"]);
        Jump(folder["kms/time.json"], ofKms);

        Assert.InRange(ClockStatus.Read(layout)!.Late.TotalHours, 4.5, 5.5);

        static void Jump(string file, int hours)
        {
            var clock = new TestClock();
            var passed = new PassedTime(file, clock, clock.Boot);
            clock.Jump(TimeSpan.FromHours(hours));
            passed.Look();
        }
    }

    [Fact]
    public void Second_jump_adds_its_delay_and_is_dated_by_the_clock_before_it()
    {
        var time = At(uptime: 5, ahead: 10).Look(Boot, TimeSpan.FromDays(6), Start + TimeSpan.FromDays(21));

        var status = ClockStatus.FromTimeRecord(time)!;

        Assert.Equal(TimeSpan.FromDays(15), status.Late);
        Assert.Equal(Start + TimeSpan.FromDays(15), status.Jumped);
    }

    [Fact]
    public void Correction_of_a_slow_clock_delays_the_deletions_that_began_meanwhile()
    {
        var time = At(uptime: 5, ahead: -4).Look(Boot, TimeSpan.FromDays(6), Start + TimeSpan.FromDays(6));

        Assert.Equal(TimeSpan.FromDays(4), ClockStatus.FromTimeRecord(time)!.Late);
    }

    private static TimeRecord At(int uptime, int ahead) =>
        TimeRecord
            .Begin(Boot, TimeSpan.FromDays(1), Start + TimeSpan.FromDays(1), Start + TimeSpan.FromDays(1))
            .Look(Boot, TimeSpan.FromDays(3), Start + TimeSpan.FromDays(3))
            .Look(Boot, TimeSpan.FromDays(uptime), Start + TimeSpan.FromDays(uptime + ahead));
}
