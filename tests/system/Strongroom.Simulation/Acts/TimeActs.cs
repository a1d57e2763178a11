namespace Strongroom.Simulation.Acts;

/// <summary>Time passes, or the wall clock is wrong for a while.</summary>
internal static class TimeActs
{
    // Work that one timer has made possible waits for the next timer.
    private static readonly TimeSpan[] Settling = [TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(5)];

    public static Act[] All =>
        [
            new("minutes-pass", 5, 30, (site, number) => Pass(site, TimeSpan.FromMinutes(number + 1))),
            new("hours-pass", 8, 100, (site, number) => Pass(site, TimeSpan.FromHours(number + 1))),
            new("days-pass", 25, 200, (site, number) => Pass(site, TimeSpan.FromDays(number + 1))),
            new("months-pass", 1, 200, (site, number) => Pass(site, TimeSpan.FromDays(30 * (number + 1)))),
            new("clock-is-ahead", 2, 0, (site, number) => Jump(site, TimeSpan.FromDays(1 + (8 * number * number)))),
            new("clock-is-behind", 2, 0, (site, number) => Jump(site, -TimeSpan.FromDays(1 + (8 * number * number)))),
        ];

    private static Plan Pass(Site site, TimeSpan time)
    {
        var end = Clock.Passed + time;
        return new($"{time:g} pass", _ => SettleAsync(site, end > Clock.Passed ? end - Clock.Passed : TimeSpan.Zero))
        {
            BeforeAsync = () =>
            {
                Disk.SyncAll();
                return site.ReconnectAsync();
            },
        };
    }

    private static Plan Jump(Site site, TimeSpan by) => Plan.Event($"the clock is wrong by {by.TotalDays} days for some minutes", async () =>
        {
            await site.ReconnectAsync();
            site.Model.ExcuseLogsUntil(DateTimeOffset.MaxValue);
            Clock.Jump(by);
            await SettleAsync(site, TimeSpan.FromMinutes(5));
            Clock.Jump(-by);
            await SettleAsync(site, TimeSpan.FromMinutes(5));
        });

    public static async Task SettleAsync(Site site, TimeSpan first)
    {
        foreach (var time in Settling.Prepend(first))
        {
            await site.Machine.PassAsync(time);
        }
    }
}
