using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Mechanisms;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authentication;

public sealed class AccountsTests
{
    [Fact]
    public async Task Locked_user_cannot_end_the_lock_from_an_earlier_login()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        for (int attempt = 0; attempt < 5; attempt++)
        {
            await hsm.TryLoginAsync("alice:wrong-password");
        }

        byte[] password = TestHsm.Bytes("another-password");
        Assert.Equal(Refusals.UserLocked, (await hsm.Module.Users.ChangePasswordAsync(alice.Caller, "alice", Role.CryptoUser, password, TestHsm.Cancel)).Cause);
        Assert.Equal(
            Refusals.UserLocked,
            (await hsm.Module.Users.ChangeMfaAsync(alice.Caller, "alice", Role.CryptoUser, new(null, default, default, false, password), TestHsm.Cancel)).Cause
        );
    }

    [Fact]
    public async Task Cluster_is_activated_once_and_only_with_its_code()
    {
        await using TestHsm hsm = await TestHsm.CreateClusterAsync();
        TestInstance nobody = hsm.Nobody();
        Assert.False(hsm.Module.Cluster.GetInfo().Active);
        Assert.Equal(Rv.UserPinNotInitialized, (await hsm.TryLoginAsync("admin:admin-password", LoginType.SecurityOfficer)).Rv);
        string wrong = (hsm.Code[0] == 'a' ? 'b' : 'a') + hsm.Code[1..];
        Assert.Equal(Refusals.CodeWrong, (await Activate(wrong)).Cause);
        Assert.Equal(
            Refusals.PasswordLength,
            (await hsm.Module.Users.ActivateAsync(nobody.Caller, TestHsm.Bytes(hsm.Code), TestHsm.Bytes("short12"), TestHsm.Cancel)).Cause
        );
        Assert.False(hsm.Module.Cluster.GetInfo().Active);

        Assert.Equal(Outcome.Ok, await Activate(hsm.Code));
        Assert.True(hsm.Module.Cluster.GetInfo().Active);
        Assert.Equal(Refusals.AlreadyActive, (await Activate(hsm.Code)).Cause);
        Assert.Equal([new UserSummary("admin", Role.Admin, false)], hsm.Module.Users.List("").Users);
        await hsm.RestartAsync();
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"admin:{TestHsm.AdminPassword}", LoginType.SecurityOfficer));

        async Task<Outcome> Activate(string code) =>
            await hsm.Module.Users.ActivateAsync(nobody.Caller, TestHsm.Bytes(code), TestHsm.Bytes(TestHsm.AdminPassword), TestHsm.Cancel);
    }

    [Fact]
    public async Task User_names_ignore_case_and_names_and_passwords_have_limits()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        Assert.Equal(Refusals.UserExists, await CreateAsync("ALICE"));
        Assert.Null(await CreateAsync("Bob_2"));
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync("bOB_2:password"));
        Assert.Equal(["admin", "alice", "bob_2"], hsm.Module.Users.List("").Users.Select(user => user.Name));
        foreach (string bad in (string[])["", "a:b", "a b", "é", new string('a', 32), "a/b"])
        {
            Assert.Equal(Refusals.UserNameInvalid, await CreateAsync(bad));
        }

        Assert.Null(await CreateAsync(new string('a', 31)));
        Assert.Equal(Refusals.PasswordLength, await CreateAsync("carol", "1234567"));
        Assert.Equal(Refusals.PasswordLength, await CreateAsync("carol", new string('x', 33)));
        Assert.Equal(Refusals.PasswordColon, await CreateAsync("carol", "pass:word"));
        Assert.Equal(Refusals.RoleNotCreated, await CreateAsync("carol", role: Role.ApplianceUser));
        Assert.Equal(Refusals.RoleNotCreated, await CreateAsync("carol", role: Role.UnactivatedAdmin));
        Assert.Null(await CreateAsync("carol", new string('x', 32)));
        Assert.Null(await CreateAsync("alice", role: Role.Admin));

        async Task<Cause?> CreateAsync(string name, string password = "password", Role role = Role.CryptoUser) =>
            (await hsm.Module.Users.CreateAsync(admin.Caller, name, role, TestHsm.Bytes(password), TestHsm.Cancel)).Cause;
    }

    [Theory]
    [InlineData("Pr\u00FCfung-1", "Pru\u0308fung-1")]
    [InlineData("Pru\u0308fung-1", "Pru\u0308fung-1")]
    [InlineData("Pr\u00FC\U00010EFDfung-1", "Pru\U00010EFD\u0308fung-1")]
    public async Task All_Unicode_forms_of_a_password_are_one_attempt(string stored, string typed)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, TestHsm.Bytes(stored), TestHsm.Cancel));
        for (int guess = 0; guess < 4; guess++)
        {
            Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync($"alice:{typed}{guess}")).Cause);
        }

        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"alice:{typed}"));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(5, true)]
    public async Task Unattended_logins_count_each_wrong_password_once(int passwords, bool locks)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        for (int start = 0; start < 7; start++)
        {
            Assert.False((await hsm.TryLoginAsync($"alice:old-password-{start % passwords}", LoginType.UnattendedUser)).IsOk);
        }

        Assert.Equal(locks ? Rv.PinLocked : Rv.Ok, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}", LoginType.UnattendedUser)).Rv);
    }

    [Fact]
    public async Task Five_wrong_passwords_lock_a_user_until_an_admin_changes_the_password()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance before = await hsm.UserAsync("alice");
        for (int guess = 0; guess < 4; guess++)
        {
            Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync($"alice:guess-{guess}---")).Cause);
        }

        // The right password resets the count of failures.
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}"));
        for (int guess = 0; guess < 5; guess++)
        {
            Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync($"alice:guess-{guess}---")).Cause);
        }

        Assert.Equal(Refusals.UserLocked, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
        await hsm.RestartAsync();
        Assert.Equal(Refusals.UserLocked, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
        Assert.Contains(new UserSummary("alice", Role.CryptoUser, true), hsm.Module.Users.List("").Users);

        TestInstance admin = await hsm.AdminAsync();
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, TestHsm.Bytes("a-new-password"), TestHsm.Cancel)
        );
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync("alice:a-new-password"));
        Assert.NotNull(before);
    }

    [Fact]
    public async Task Parallel_guesses_get_at_most_five_answers_and_no_later_guess_succeeds()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        Task<Outcome>[] guesses = [.. Enumerable.Range(0, 12).Select(guess => Task.Run(() => hsm.TryLoginAsync($"alice:guess-{guess}---")))];
        Outcome[] answers = await Task.WhenAll(guesses);
        Assert.Equal(5, answers.Count(answer => answer.Cause == Refusals.PinWrong));
        Assert.Equal(7, answers.Count(answer => answer.Cause == Refusals.UserLocked));
        Assert.Equal(Refusals.UserLocked, (await hsm.TryLoginAsync($"alice:{TestHsm.UserPassword}")).Cause);
    }

    [Fact]
    public async Task Last_unlocked_admin_is_delayed_instead_of_locked()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        TestInstance admin = await hsm.AdminAsync();
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.CreateAsync(admin.Caller, "second", Role.Admin, TestHsm.Bytes("second-password"), TestHsm.Cancel));
        await Guess("second", 5);
        Assert.Equal(Refusals.UserLocked, (await hsm.TryLoginAsync("second:second-password", LoginType.SecurityOfficer)).Cause);

        await Guess("admin", 5);
        Assert.Equal(Refusals.UserDelayed, (await Right()).Cause);
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(29);
        Assert.Equal(Refusals.UserDelayed, (await Right()).Cause);
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(2);
        await Guess("admin", 1);
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(31);
        Assert.Equal(Refusals.UserDelayed, (await Right()).Cause);

        // Setting the wall clock neither shortens nor lengthens the delay, even if the HSM is restarted.
        hsm.Clock.Jump(TimeSpan.FromDays(400));
        Assert.Equal(Refusals.UserDelayed, (await Right()).Cause);
        await hsm.RestartAsync();
        Assert.Equal(Refusals.UserDelayed, (await Right()).Cause);
        hsm.Clock.Jump(-TimeSpan.FromDays(800));
        hsm.BootClock.Uptime += TimeSpan.FromSeconds(31);
        Assert.Equal(Outcome.Ok, await Right());

        Task<Outcome> Right() => hsm.TryLoginAsync($"admin:{TestHsm.AdminPassword}", LoginType.SecurityOfficer);

        async Task Guess(string name, int times)
        {
            for (int guess = 0; guess < times; guess++)
            {
                Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync($"{name}:wrong-password", LoginType.SecurityOfficer)).Cause);
            }
        }
    }

    [Fact]
    public async Task Changing_a_password_or_deleting_a_user_ends_the_users_logins()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice", "bob");
        TestInstance admin = await hsm.AdminAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        TestInstance bob = await hsm.UserAsync("bob");
        ObjectHandle key = await hsm.AesAsync(alice);
        Assert.Equal(
            Outcome.Ok,
            await hsm.Module.Users.ChangePasswordAsync(admin.Caller, "alice", Role.CryptoUser, TestHsm.Bytes("a-new-password"), TestHsm.Cancel)
        );
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Perform(alice, Use.Sign, TestCalls.HmacSha256, key, [1]).Rv);
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Module.Logins.RenewTicket(alice.Caller).Rv);
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.DeleteAsync(admin.Caller, "bob", Role.CryptoUser, TestHsm.Cancel));
        Assert.Equal(Rv.UserNotLoggedIn, (await hsm.GenerateAesAsync(bob)).Rv);
        Assert.Equal(Refusals.PinWrong, (await hsm.TryLoginAsync($"bob:{TestHsm.UserPassword}")).Cause);
    }

    [Fact]
    public async Task Delete_refuses_a_user_who_owns_keys_and_the_last_admin()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance admin = await hsm.AdminAsync();
        TestInstance alice = await hsm.UserAsync("alice");
        ObjectHandle key = await hsm.AesAsync(alice, AttributeType.Token.Is(true));
        Assert.Equal(Refusals.UserOwnsKeys, (await DeleteAsync("alice", Role.CryptoUser)).Cause);
        Assert.Equal(Outcome.Ok, await hsm.DestroyAsync(alice, key));
        Assert.Equal(Outcome.Ok, await DeleteAsync("alice", Role.CryptoUser));
        Assert.Equal(Refusals.UserUnknown, (await DeleteAsync("alice", Role.CryptoUser)).Cause);
        Assert.Equal(Refusals.LastAdmin, (await DeleteAsync("admin", Role.Admin)).Cause);
        Assert.Equal(Outcome.Ok, await hsm.Module.Users.CreateAsync(admin.Caller, "second", Role.Admin, TestHsm.Bytes("second-password"), TestHsm.Cancel));
        Assert.Equal(Outcome.Ok, await DeleteAsync("admin", Role.Admin));
        Assert.Equal(Refusals.RoleMayNot.Rv, (await DeleteAsync("second", Role.Admin)).Rv);

        async Task<Outcome> DeleteAsync(string name, Role role) => await hsm.Module.Users.DeleteAsync(admin.Caller, name, role, TestHsm.Cancel);
    }

    [Fact]
    public async Task Deleting_a_user_who_is_creating_keys_leaves_no_key_without_an_owner()
    {
        await using TestHsm hsm = await TestHsm.StartAsync();
        TestInstance admin = await hsm.AdminAsync();
        for (int round = 0; round < 8; round++)
        {
            string name = $"user{round}";
            Assert.Equal(
                Outcome.Ok,
                await hsm.Module.Users.CreateAsync(admin.Caller, name, Role.CryptoUser, TestHsm.Bytes(TestHsm.UserPassword), TestHsm.Cancel)
            );
            TestInstance user = await hsm.UserAsync(name);
            Task<Outcome<ObjectHandle>> creation = Task.Run(async () => await hsm.GenerateAesAsync(user, AttributeType.Token.Is(true)));
            Task<Outcome> deletion = Task.Run(async () => await hsm.Module.Users.DeleteAsync(admin.Caller, name, Role.CryptoUser, TestHsm.Cancel));
            await Task.WhenAll(creation, deletion);

            // Exactly one of the two requests succeeds: either there is a key and its owner, or neither.
            Assert.NotEqual((await creation).IsOk, (await deletion).IsOk);
        }
    }

    [Theory]
    [InlineData(7, "alice", "a-new-password", true)]
    [InlineData(8, "alice", "a-new-password", false)]
    [InlineData(7, "bob", "a-new-password", false)]
    [InlineData(7, "alice", "another-password", false)]
    public async Task SetPin_is_a_repetition_only_with_the_same_number_and_PINs(ulong request, string user, string next, bool isRepetition)
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance alice = await hsm.UserAsync("alice");
        Assert.True(await SetAsync(7, "alice", "a-new-password"));

        Assert.Equal(isRepetition, await SetAsync(request, user, next));

        async Task<bool> SetAsync(ulong number, string name, string password) =>
            (
                await hsm.Module.Logins.SetPinAsync(
                    alice.Caller,
                    alice.ReadWrite,
                    TestHsm.Bytes($"{name}:{TestHsm.UserPassword}"),
                    TestHsm.Bytes(password),
                    TestHsm.Cancel,
                    number
                )
            ).IsOk;
    }

    [Fact]
    public async Task SetPin_needs_the_old_password_and_keeps_only_this_login()
    {
        await using TestHsm hsm = await TestHsm.StartAsync("alice");
        TestInstance here = await hsm.UserAsync("alice");
        TestInstance there = await hsm.UserAsync("alice");
        Assert.Equal(Refusals.PinWrong, (await SetAsync("wrong-password", "a-new-password")).Cause);
        Assert.Equal(Refusals.PinForm, (await SetAsync($"bob:{TestHsm.UserPassword}", "a-new-password")).Cause);
        Assert.Equal(
            Refusals.SessionReadOnly,
            (
                await hsm.Module.Logins.SetPinAsync(
                    here.Caller,
                    here.ReadOnly,
                    TestHsm.Bytes(TestHsm.UserPassword),
                    TestHsm.Bytes("a-new-password"),
                    TestHsm.Cancel
                )
            ).Cause
        );
        Assert.Equal(Outcome.Ok, await SetAsync($"alice:{TestHsm.UserPassword}", "alice:a-new-password"));
        Assert.True(hsm.Module.Logins.RenewTicket(here.Caller).IsOk);
        Assert.Equal(Rv.UserNotLoggedIn, hsm.Module.Logins.RenewTicket(there.Caller).Rv);
        Assert.Equal(Outcome.Ok, await hsm.TryLoginAsync("alice:a-new-password"));

        async Task<Outcome> SetAsync(string old, string next) =>
            await hsm.Module.Logins.SetPinAsync(here.Caller, here.ReadWrite, TestHsm.Bytes(old), TestHsm.Bytes(next), TestHsm.Cancel);
    }
}
