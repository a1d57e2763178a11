using System.Diagnostics;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Logins to the real process, permitted and refused. Each test has an HSM of its own, because the tests lock users.</summary>
[SystemTest(Needs.Processes)]
public sealed class LoginTests : IAsyncLifetime
{
    private const ulong PinIncorrect = 0xA0;
    private const ulong PinLocked = 0xA4;
    private static readonly byte[] Right = "right-password"u8.ToArray();
    private static readonly byte[] Wrong = "wrong-password"u8.ToArray();
    private readonly TestHsm _hsm = new();

    public async ValueTask InitializeAsync()
    {
        await _hsm.InitializeAsync();
        await using var admin = await AdminAsync();
        await admin.CreateUserAsync("victim", Role.CryptoUser, Right, Cancel);
        await admin.CreateUserAsync("other", Role.CryptoUser, Right, Cancel);
    }

    public ValueTask DisposeAsync() => _hsm.DisposeAsync();

    [Fact]
    public async Task Guesses_from_one_source_are_slowed_and_the_fifth_locks_the_user_even_across_a_kill()
    {
        var watch = Stopwatch.StartNew();
        for (var guess = 0; guess < 5; guess++)
        {
            Assert.Equal(PinIncorrect, await TryAsync("victim", Wrong));
        }

        // The delays are 0, ½, 1, 2 and 4 seconds. A slow machine only makes the test longer.
        Assert.True(watch.Elapsed > TimeSpan.FromSeconds(7), $"five guesses took {watch.Elapsed}");
        Assert.Equal(PinLocked, await TryAsync("victim", Right));
        await _hsm.RestartAsync();
        Assert.Equal(PinLocked, await TryAsync("victim", Right));
        await using (var admin = await AdminAsync())
        {
            await admin.ChangePasswordAsync("victim", Role.CryptoUser, Right, Cancel);
        }

        Assert.Equal(0UL, await TryAsync("victim", Right));
    }

    [Fact]
    public async Task Guesses_of_the_old_PIN_are_counted_and_slowed_like_logins()
    {
        var watch = Stopwatch.StartNew();
        using var raw = await RawConnection.AttachedAsync(_hsm.EndPoint);
        for (var guess = 0UL; guess < 4; guess++)
        {
            await raw.SendAsync<SetPinRequest, SetPinReply>(3 + guess, new(3, Pin("victim", Wrong), Pin("victim", Right)));
            Assert.Equal(PinIncorrect, (await raw.ReceiveAsync()).Rv);
        }

        // The delays are 0, ½, 1 and 2 seconds. The fifth wrong guess, made by a login, locks the user.
        Assert.True(watch.Elapsed > TimeSpan.FromSeconds(3), $"four guesses took {watch.Elapsed}");
        Assert.Equal(PinIncorrect, await TryAsync("victim", Wrong));
        Assert.Equal(PinLocked, await TryAsync("victim", Right));
    }

    // Clients leave an HSM whose connection ends. They would pass an error on to the application.
    [Fact]
    public async Task Stopping_hsm_ends_the_connection_of_a_waiting_request_without_an_error()
    {
        using var raw = await RawConnection.AttachedAsync(_hsm.EndPoint);
        for (var guess = 0UL; guess < 3; guess++)
        {
            await GuessAsync(guess);
            Assert.Equal(PinIncorrect, (await raw.ReceiveAsync()).Rv);
        }

        // This answer is delayed by 2 seconds. On a very slow machine it arrives before the signal.
        await GuessAsync(3);
        _hsm.Process.Signal("TERM");
        var answer = raw.ReceiveAsync();
        if (await Record.ExceptionAsync(() => answer) is not IOException)
        {
            Assert.Equal(PinIncorrect, (await answer).Rv);
        }

        Assert.Equal(0, await _hsm.Process.ExitAsync());

        Task GuessAsync(ulong guess) => raw.SendAsync<SetPinRequest, SetPinReply>(3 + guess, new(3, Pin("victim", Wrong), Pin("victim", Right)));
    }

    [Fact]
    public async Task Guessing_the_password_of_one_user_does_not_delay_other_users_from_the_same_source()
    {
        for (var guess = 0; guess < 3; guess++)
        {
            Assert.Equal(PinIncorrect, await TryAsync("victim", Wrong));
        }

        var guessed = TryAsync("victim", Wrong);
        for (var login = 0; login < 3; login++)
        {
            Assert.Equal(0UL, await TryAsync("other", Right));
        }

        Assert.Equal(PinIncorrect, await guessed);
    }

    [Fact]
    public async Task At_most_five_parallel_guesses_from_many_sources_are_answered()
    {
        // The right password comes last and finds the user locked.
        var guesses = Enumerable.Range(1, 24).Select(source => TryFromAsync(new IPAddress([127, 1, 2, (byte)source]), "victim", Wrong)).ToList();
        var answers = await Task.WhenAll(guesses);
        Assert.Equal(5, answers.Count(rv => rv == PinIncorrect));
        Assert.Equal(19, answers.Count(rv => rv == PinLocked));
        Assert.Equal(PinLocked, await TryFromAsync(new IPAddress([127, 1, 3, 1]), "victim", Right));
    }

    [Fact]
    public async Task Parallel_guesses_delay_the_last_admin_but_do_not_end_the_existing_login()
    {
        await using var admin = await AdminAsync();
        var answers = await Task.WhenAll(
            Enumerable.Range(1, 12).Select(source => TryFromAsync(new IPAddress([127, 1, 4, (byte)source]), "admin", Wrong, UserType.So))
        );
        Assert.Equal(5, answers.Count(rv => rv == PinIncorrect));
        using var raw = await RawConnection.AttachedAsync(_hsm.EndPoint);
        await raw.SendAsync<LoginRequest, LoginReply>(3, new((ulong)UserType.So, Pin("admin", "adminpassword"u8)));
        Assert.Equal(PinLocked, (await raw.ReceiveAsync()).Rv);
        Assert.Contains("must wait", raw.Reader.Cause(), StringComparison.Ordinal);
        Assert.Contains(await admin.ListUsersAsync(Cancel), user => user is { Name: "admin", Locked: false });
        await admin.ChangePasswordAsync("other", Role.CryptoUser, "another-password"u8.ToArray(), Cancel);
    }

    [Fact]
    public async Task A_ticket_works_only_for_its_instance_and_until_the_password_changes()
    {
        using var owner = await RawConnection.AttachedAsync(_hsm.EndPoint);
        await owner.SendAsync<LoginRequest, LoginReply>(3, new((ulong)UserType.User, Pin("victim", Right)));
        Assert.Equal(0UL, (await owner.ReceiveAsync()).Rv);
        var ticket = owner.Reader.Fields<LoginReply>().Ticket.ToArray();

        // Stolen: an instance with another key shows the ticket.
        Assert.False(await ShowAsync(ticket, new InstanceKeyPair()));

        // Replayed with the owner's proof, which answers another connection's challenge.
        using (var replaying = await RawConnection.OpenAsync(_hsm.EndPoint, owner.Key))
        using (var recorded = await RawConnection.OpenAsync(_hsm.EndPoint, owner.Key))
        {
            var proof = owner.Key.Sign(await recorded.HelloAsync());
            await replaying.HelloAsync();
            Assert.NotEqual(0UL, (await replaying.AttachAsync(proof, ticket)).Rv);
            Assert.True(await replaying.IsClosedAsync());
        }

        // The owner can use the ticket, even after the HSM was killed.
        Assert.True(await ShowAsync(ticket, owner.Key));
        await _hsm.RestartAsync();
        Assert.False(await ShowAsync(ticket, new InstanceKeyPair()));
        Assert.True(await ShowAsync(ticket, owner.Key));

        await using (var admin = await AdminAsync())
        {
            await admin.ChangePasswordAsync("victim", Role.CryptoUser, "another-password"u8.ToArray(), Cancel);
        }

        Assert.False(await ShowAsync(ticket, owner.Key));
    }

    // A server's operator sees only logs, so both the client's error and the HSM's log must give the reason.
    [Fact]
    public async Task Reason_for_an_ended_login_is_reported_to_the_client_and_logged()
    {
        await using var server = new HsmClient(_hsm.Options);
        await server.LoginAsync(UserType.User, "victim", Right, Cancel);
        await using var admin = await AdminAsync();
        await admin.ChangePasswordAsync("victim", Role.CryptoUser, "another-password"u8.ToArray(), Cancel);
        await RefusedAsync("password or second factor was changed");
        await server.LoginAsync(UserType.User, "victim", "another-password"u8.ToArray(), Cancel);
        await admin.ChangeSettingsAsync([new("login-age", "1m")], Cancel);
        await server.GetSettingsAsync(Cancel);

        await admin.DeleteUserAsync("victim", Role.CryptoUser, Cancel);
        await RefusedAsync("the user was deleted");

        async Task RefusedAsync(string why)
        {
            var refused = await Assert.ThrowsAsync<HsmRefusedException>(() => server.GetSettingsAsync(Cancel));
            Assert.Contains(why, refused.Cause, StringComparison.Ordinal);

            // Another thread reads the HSM's output, so the line may arrive later.
            await Waiting.UntilAsync(() => _hsm.Process.Log.Contains(refused.Cause, StringComparison.Ordinal));

            Assert.Matches($"crypto-user victim, from [0-9.]+: {Regex.Escape(refused.Cause)}", _hsm.Process.Log);
        }
    }

    [Fact]
    public async Task A_ticket_of_another_cluster_is_refused()
    {
        await using var other = new TestHsm();
        await other.InitializeAsync();
        using var owner = await RawConnection.AttachedAsync(other.EndPoint);
        await owner.SendAsync<LoginRequest, LoginReply>(3, new((ulong)UserType.So, "admin:adminpassword"u8.ToArray()));
        Assert.Equal(0UL, (await owner.ReceiveAsync()).Rv);
        Assert.False(await ShowAsync(owner.Reader.Fields<LoginReply>().Ticket.ToArray(), owner.Key));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static byte[] Pin(string user, ReadOnlySpan<byte> password) => [.. Encoding.ASCII.GetBytes(user), (byte)':', .. password];

    private async Task<bool> ShowAsync(byte[] ticket, InstanceKeyPair key)
    {
        using var raw = await RawConnection.OpenAsync(_hsm.EndPoint, key);
        Assert.Equal(0UL, (await raw.AttachAsync(key.Sign(await raw.HelloAsync()), ticket)).Rv);
        var attached = raw.Reader.Fields<AttachReply>();
        Assert.Equal(attached.LoggedIn, attached.Cause is null);

        // Checks the reply by a call that needs a login.
        await raw.SendAsync<RenewTicketRequest, RenewTicketReply>(3, new());
        Assert.Equal(attached.LoggedIn, (await raw.ReceiveAsync()).Rv == 0);
        return attached.LoggedIn;
    }

    private async Task<HsmClient> AdminAsync()
    {
        var client = new HsmClient(_hsm.Options);
        await client.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        return client;
    }

    private async Task<ulong> TryAsync(string user, byte[] password)
    {
        await using var client = new HsmClient(_hsm.Options);
        try
        {
            await client.LoginAsync(UserType.User, user, password, Cancel);
            return 0;
        }
        catch (HsmRefusedException refused)
        {
            return refused.Rv;
        }
    }

    private async Task<ulong> TryFromAsync(IPAddress source, string user, byte[] password, UserType type = UserType.User)
    {
        using var raw = await RawConnection.OpenAsync(_hsm.EndPoint, from: source);
        Assert.Equal(0UL, (await raw.AttachAsync(raw.Key.Sign(await raw.HelloAsync()))).Rv);
        await raw.SendAsync<LoginRequest, LoginReply>(3, new((ulong)type, Pin(user, password)));
        return (await raw.ReceiveAsync()).Rv;
    }
}
