using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Tests.Cluster;

namespace Strongroom.Hsm.Tests.Authentication;

/// <summary>C_SetPIN without a login, where only the old PIN shows who calls.</summary>
public sealed class SetPinTests
{
    private const string NewPassword = "another-password";

    [Fact]
    public async Task Old_pin_changes_the_password_and_ends_the_logins_of_its_user()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance earlier = await hsm.UserAsync("alice");

        Assert.Equal(Outcome.Ok, await SetPinAsync(hsm, $"alice:{TestHsm.UserPassword}", $"alice:{NewPassword}"));

        Assert.Equal(Rv.UserNotLoggedIn, (await hsm.GenerateAesAsync(earlier)).Rv);
        Assert.Equal(Rv.PinIncorrect, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Rv);
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"alice:{NewPassword}"));
    }

    [Fact]
    public async Task Wrong_pins_and_names_of_other_users_change_no_password()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        (string Old, string New)[] attempts =
        [
            ("alice:wrong-password", NewPassword),
            (TestHsm.UserPassword, NewPassword),
            ($"alice:{TestHsm.UserPassword}", $"bob:{NewPassword}"),
            ($"admin:{TestHsm.AdminPassword}", NewPassword),
        ];
        foreach ((string old, string wanted) in attempts)
        {
            Assert.False((await SetPinAsync(hsm, old, wanted)).IsOk, $"{old} to {wanted}");
        }

        await hsm.UserAsync("alice");
        await hsm.UserAsync("bob");
        await hsm.AdminAsync();
    }

    private static ValueTask<Outcome> SetPinAsync(TestHsm hsm, string old, string wanted)
    {
        TestInstance caller = hsm.Nobody();
        return hsm.Module.Logins.SetPinAsync(caller.Caller, caller.ReadWrite, TestHsm.Bytes(old), TestHsm.Bytes(wanted), TestHsm.Cancel);
    }
}
