using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Sessions;

/// <summary>The cluster's setting login-age: how long a login lasts after the user gave the password.</summary>
public sealed class LoginAgeTests
{
    [Fact]
    public async Task Older_logins_end_immediately_when_the_setting_is_turned_on()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance old = await hsm.UserAsync("alice");
        byte[] ticket = hsm.Module.Logins.RenewTicket(old.Caller).Value.Sealed.ToArray();
        hsm.BootClock.Uptime += TimeSpan.FromDays(400);
        Assert.True(hsm.Module.Logins.RenewTicket(old.Caller).IsOk);
        TestInstance young = await hsm.UserAsync("alice");

        await SetAsync(hsm, "90d");
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.RenewTicket(old.Caller).Cause);
        Assert.Equal(Refusals.LoginTooOld, hsm.Module.Logins.Explain(old.Caller, Refusals.NotLoggedIn));
        Assert.Equal($"crypto-user alice, from : {Refusals.LoginTooOld}", Assert.Single(hsm.Notices));
        Assert.Equal(Refusals.LoginTooOld, old.Attach(hsm.Module, ticket).TicketCause);
        Assert.True(hsm.Module.Logins.RenewTicket(young.Caller).IsOk);

        Assert.True((await hsm.Module.Logins.LoginAsync(old.Caller, LoginType.User, TestHsm.Bytes($"alice:{TestHsm.UserPassword}"), TestHsm.Cancel)).IsOk);
        Assert.Equal(Refusals.NotLoggedIn, hsm.Module.Logins.Explain(old.Caller, Refusals.NotLoggedIn));
    }

    [Fact]
    public async Task Login_age_starts_with_the_password_and_includes_renewed_tickets_and_restarts()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        await SetAsync(hsm, "24h");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        for (int hour = 1; hour < 24; hour++)
        {
            hsm.BootClock.Uptime += TimeSpan.FromHours(1);
            if (hour % 8 == 0)
            {
                await hsm.RestartAsync();
                Assert.True(alice.Attach(hsm.Module, ticket).LoggedIn);
            }

            ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        }

        hsm.BootClock.Uptime += TimeSpan.FromMinutes(59);
        Assert.True(hsm.Module.Logins.RenewTicket(alice.Caller).IsOk);
        hsm.BootClock.Uptime += TimeSpan.FromMinutes(1);
        Assert.False(hsm.Module.Logins.RenewTicket(alice.Caller).IsOk);
        Assert.Equal(Refusals.LoginTooOld, alice.Attach(hsm.Module, ticket).TicketCause);
    }

    [Fact]
    public async Task Login_age_uses_the_boot_clock_and_after_a_reboot_the_wall_clock()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        await SetAsync(hsm, "10m");
        TestInstance alice = await hsm.UserAsync("alice");
        byte[] ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();

        // The wall clock is set back and forth: nothing changes.
        hsm.Clock.Jump(TimeSpan.FromDays(400));
        Assert.True(await ShowAfterRestart());
        hsm.Clock.Jump(-TimeSpan.FromDays(800));
        Assert.True(await ShowAfterRestart());
        hsm.BootClock.Uptime += TimeSpan.FromMinutes(9.9);
        Assert.True(await ShowAfterRestart());
        hsm.BootClock.Uptime += TimeSpan.FromMinutes(0.2);
        Assert.False(await ShowAfterRestart());

        alice = await hsm.UserAsync("alice");
        ticket = hsm.Module.Logins.RenewTicket(alice.Caller).Value.Sealed.ToArray();
        hsm.BootClock.Id = Guid.NewGuid();
        hsm.BootClock.Uptime = TimeSpan.FromSeconds(20);
        hsm.Clock.Jump(TimeSpan.FromMinutes(9));
        Assert.True(await ShowAfterRestart());
        hsm.Clock.Jump(TimeSpan.FromMinutes(2));
        Assert.False(await ShowAfterRestart());

        async Task<bool> ShowAfterRestart()
        {
            await hsm.RestartAsync();
            Attachment shown = alice.Attach(hsm.Module, ticket);
            Assert.Equal(shown.LoggedIn ? null : Refusals.LoginTooOld, shown.TicketCause);
            return shown.LoggedIn;
        }
    }

    private static async Task SetAsync(TestHsm hsm, string age) =>
        Assert.Equal(Outcome.Ok, await hsm.Module.Cluster.ChangeSettingsAsync((await hsm.AdminAsync()).Caller, [("login-age", age)], TestHsm.Cancel));
}
