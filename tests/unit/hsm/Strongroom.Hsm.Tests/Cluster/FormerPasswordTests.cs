using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.KmsKeys;

namespace Strongroom.Hsm.Tests.Cluster;

/// <summary>Each test begins after an admin has replaced alice's password with an overlap of an hour.</summary>
public sealed class FormerPasswordTests : IAsyncLifetime
{
    private const string Former = TestHsm.UserPassword,
        Present = "present-password",
        Third = "third-password";

    private const ulong Overlap = 3600;

    private TestHsm _hsm = null!;
    private TestInstance _admin = null!;
    private TestInstance _earlier = null!;

    public async ValueTask InitializeAsync()
    {
        _hsm = await TestHsm.StartAsync("alice", "bob");
        await _hsm.Module.Membership.WriteFirstMemberAsync(KmsHsm.Member(TestHsm.HsmName), KmsHsm.Certificate);
        (_admin, _earlier) = (await _hsm.AdminAsync(), await _hsm.UserAsync("alice"));
        Assert.Equal(Outcome.Ok, await ReplaceAsync(_admin, Present));
    }

    public ValueTask DisposeAsync() => _hsm.DisposeAsync();

    [Theory]
    [InlineData(3599, true)]
    [InlineData(3600, false)]
    public async Task Former_password_and_its_logins_work_only_during_the_overlap(int seconds, bool works)
    {
        (TestInstance former, TestInstance present) = (await _hsm.UserAsync("alice"), await _hsm.LoginAsync(LoginType.User, $"alice:{Present}"));
        _hsm.Clock.Jump(TimeSpan.FromSeconds(seconds));

        Assert.Equal((works, works, true), (await IsLoggedInAsync(_earlier), await IsLoggedInAsync(former), await IsLoggedInAsync(present)));
        Assert.Equal(works ? [Former, Present] : [Present], await WorkingPasswordsAsync());
    }

    [Fact]
    public async Task Overlap_survives_a_restart()
    {
        await _hsm.RestartAsync();
        Assert.Equal([Former, Present], await WorkingPasswordsAsync());
    }

    [Theory]
    [InlineData("change", Third)]
    [InlineData("change by the user", Third)]
    [InlineData("replace without an overlap", Third)]
    [InlineData("replace", Present, Third)]
    [InlineData("delete and create", Third)]
    public async Task Later_change_of_the_user_ends_the_overlap(string change, params string[] working)
    {
        Outcome done = change switch
        {
            "change" => await ChangeAsync(_admin),
            "change by the user" => await ChangeAsync(await _hsm.LoginAsync(LoginType.User, $"alice:{Present}")),
            "replace without an overlap" => await ReplaceAsync(_admin, Third, 0),
            "replace" => await ReplaceAsync(_admin, Third),
            _ => await CreateAgainAsync(),
        };
        Assert.Equal(Outcome.Ok, done);
        Assert.False(await IsLoggedInAsync(_earlier));
        Assert.Equal(working, await WorkingPasswordsAsync());

        async Task<Outcome> CreateAgainAsync()
        {
            Assert.Equal(Outcome.Ok, await _hsm.Module.Users.DeleteAsync(_admin.Caller, "alice", Role.CryptoUser, TestHsm.Cancel));
            return await _hsm.Module.Users.CreateAsync(_admin.Caller, "alice", Role.CryptoUser, TestHsm.Bytes(Third), TestHsm.Cancel);
        }
    }

    [Theory]
    [InlineData(0, 120ul, CauseCode.FormerPasswordValid)]
    [InlineData(3479, 120ul, CauseCode.FormerPasswordValid)]
    [InlineData(3480, 120ul, null)]
    [InlineData(3599, 0ul, CauseCode.FormerPasswordValid)]
    [InlineData(3600, 0ul, null)]
    [InlineData(0, ulong.MaxValue, null)]
    public async Task Replacement_is_refused_while_the_overlap_lasts_longer_than_its_tolerance(int seconds, ulong tolerance, CauseCode? refusal)
    {
        _hsm.Clock.Jump(TimeSpan.FromSeconds(seconds));

        Outcome done = await ReplaceAsync(await _hsm.AdminAsync(), Third, tolerance: tolerance);

        Assert.Equal(refusal, done.Cause?.Code);
        Assert.Equal(refusal is null ? [Present, Third] : [Former, Present], await WorkingPasswordsAsync());
    }

    [Fact]
    public async Task Only_one_of_simultaneous_replacements_succeeds()
    {
        Outcome[] done = await Task.WhenAll(Enumerable.Range(0, 4).Select(at => ReplaceAsync(_admin, $"password-{at}", name: "bob", tolerance: 120).AsTask()));

        Assert.Single(done, outcome => outcome.IsOk);
        Assert.Equal(3, done.Count(outcome => outcome.Cause?.Code == CauseCode.FormerPasswordValid));
        Assert.True((await _hsm.TryLoginAsync($"bob:{Former}")).IsOk);
    }

    [Fact]
    public async Task Former_password_cannot_change_the_credentials()
    {
        foreach (TestInstance who in (TestInstance[])[_earlier, await _hsm.UserAsync("alice"), _hsm.Nobody()])
        {
            Outcome set = await _hsm.Module.Logins.SetPinAsync(
                who.Caller,
                who.ReadWrite,
                TestHsm.Bytes($"alice:{Former}"),
                TestHsm.Bytes(Third),
                TestHsm.Cancel
            );
            Assert.Equal(Rv.PinExpired, set.Rv);
        }

        Assert.Equal(Rv.PinExpired, (await ChangeAsync(_earlier)).Rv);
        var withPassword = new MfaChange(null, default, default, false, TestHsm.Bytes(Third));
        Assert.Equal(Rv.PinExpired, (await _hsm.Module.Users.ChangeMfaAsync(_earlier.Caller, "alice", Role.CryptoUser, withPassword, TestHsm.Cancel)).Rv);
        Assert.Equal([Former, Present], await WorkingPasswordsAsync());
    }

    [Fact]
    public async Task Only_admins_replace_passwords_and_only_those_of_crypto_users()
    {
        foreach (TestInstance who in (TestInstance[])[_hsm.Nobody(), await _hsm.UserAsync("bob"), await _hsm.LoginAsync(LoginType.User, $"alice:{Present}")])
        {
            Assert.Equal(Rv.UserNotLoggedIn, (await ReplaceAsync(who, Third)).Rv);
        }

        Assert.Equal(Refusals.UserUnknown, (await ReplaceAsync(_admin, Third, name: "admin")).Cause);
        Assert.Equal([Former, Present], await WorkingPasswordsAsync());
    }

    [Theory]
    [InlineData(30ul * 24 * 3600, Rv.Ok)]
    [InlineData((30ul * 24 * 3600) + 1, Rv.ArgumentsBad)]
    [InlineData(ulong.MaxValue, Rv.ArgumentsBad)]
    public async Task Overlap_lasts_at_most_30_days(ulong seconds, Rv expected) => Assert.Equal(expected, (await ReplaceAsync(_admin, Third, seconds)).Rv);

    [Fact]
    public async Task Five_wrong_passwords_lock_both_passwords()
    {
        for (int attempt = 0; attempt < 5; attempt++)
        {
            Assert.False((await _hsm.TryLoginAsync($"alice:wrong-password-{attempt}")).IsOk);
        }

        Assert.Equal(Rv.PinLocked, (await _hsm.TryLoginAsync($"alice:{Former}")).Rv);
        Assert.Equal(Rv.PinLocked, (await _hsm.TryLoginAsync($"alice:{Present}")).Rv);
    }

    private ValueTask<Outcome> ReplaceAsync(TestInstance who, string password, ulong overlap = Overlap, string name = "alice", ulong? tolerance = null) =>
        _hsm.Module.Users.ReplacePasswordAsync(who.Caller, name, TestHsm.Bytes(password), overlap, TestHsm.Cancel, tolerance);

    private ValueTask<Outcome> ChangeAsync(TestInstance who) =>
        _hsm.Module.Users.ChangePasswordAsync(who.Caller, "alice", Role.CryptoUser, TestHsm.Bytes(Third), TestHsm.Cancel);

    private async Task<bool> IsLoggedInAsync(TestInstance who) => (await _hsm.GenerateAesAsync(who)).IsOk;

    private async Task<List<string>> WorkingPasswordsAsync()
    {
        var working = new List<string>();
        foreach (string password in (string[])[Former, Present, Third])
        {
            working.AddRange((await _hsm.TryLoginAsync($"alice:{password}")).IsOk ? [password] : []);
        }

        return working;
    }
}
