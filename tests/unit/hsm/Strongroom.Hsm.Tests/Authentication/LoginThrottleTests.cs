using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Users;

namespace Strongroom.Hsm.Tests.Authentication;

/// <summary>The delays of an address that sends wrong passwords.</summary>
public sealed class LoginThrottleTests
{
    private const string Guesser = "192.0.2.1";

    private readonly TestClock _clock = new();
    private readonly LoginThrottle _throttle;

    public LoginThrottleTests() => _throttle = new(_clock.Boot, _clock);

    [Fact]
    public async Task Delay_doubles_up_to_the_limit_even_if_each_guess_names_another_user()
    {
        Assert.True(GuessAsync(Guesser, "user0").IsCompleted);
        var seconds = new List<double>();
        for (var user = 1; user <= 8; user++)
        {
            seconds.Add((await DelayOfGuessAsync($"user{user}")).TotalSeconds);
        }

        Assert.Equal([0.5, 1, 2, 4, 8, 16, 30, 30], seconds);
    }

    [Fact]
    public async Task Delay_holds_back_only_the_same_user_from_the_same_address()
    {
        await GuessAsync(Guesser, "alice");
        var delayed = GuessAsync(Guesser, "alice");
        var behind = LogInAsync(Guesser, "alice");

        await LogInAsync(Guesser, "bob");
        await LogInAsync("192.0.2.2", "alice");
        Assert.False(delayed.IsCompleted || behind.IsCompleted);

        _clock.Advance(await _clock.NextWaitAsync());
        await Task.WhenAll(delayed, behind);
    }

    [Fact]
    public async Task Own_login_does_not_clear_the_guesses_for_another_user()
    {
        await GuessAsync(Guesser, "alice");
        await LogInAsync(Guesser, "mallory");
        Assert.Equal(LoginLimits.FirstDelayOfAddress, await DelayOfGuessAsync("alice"));

        await LogInAsync(Guesser, "alice");
        Assert.True(GuessAsync(Guesser, "alice").IsCompleted);
    }

    [Fact]
    public async Task Guesses_are_forgotten_when_time_passes_but_not_when_the_wall_clock_jumps()
    {
        await GuessAsync(Guesser, "alice");
        _clock.Jump(TimeSpan.FromDays(1));
        Assert.Equal(LoginLimits.FirstDelayOfAddress, await DelayOfGuessAsync("alice"));

        _clock.Advance(LoginLimits.AddressForgottenAfter);
        Assert.True(GuessAsync(Guesser, "alice").IsCompleted);
    }

    [Fact]
    public void Wrong_password_of_many_workers_counts_once()
    {
        for (var worker = 0; worker < 60; worker++)
        {
            Assert.True(TryAsync(Guesser, "web", Refusals.PinWrong, tag: 7).IsCompleted);
        }

        Assert.False(TryAsync(Guesser, "web", Refusals.PinWrong, tag: 9).IsCompleted);
    }

    [Fact]
    public async Task Login_does_not_wait_for_the_check_of_another_workers_password()
    {
        var check = new TaskCompletionSource<Outcome<UserRecord>>();
        var slow = _throttle.RunAttemptAsync(Guesser, "web", tag: 7, () => new(check.Task), TestContext.Current.CancellationToken).AsTask();

        Assert.True(LogInAsync(Guesser, "web").IsCompleted);

        check.SetResult(Refusals.PinWrong);
        await slow;
    }

    private async Task<TimeSpan> DelayOfGuessAsync(string user)
    {
        var guess = GuessAsync(Guesser, user);
        Assert.False(guess.IsCompleted);
        var delay = await _clock.NextWaitAsync();
        _clock.Advance(delay);
        Assert.Equal(Refusals.PinWrong, (await guess).Cause);
        return delay;
    }

    private Task<Outcome<UserRecord>> GuessAsync(string address, string user) => TryAsync(address, user, Refusals.PinWrong);

    private Task<Outcome<UserRecord>> LogInAsync(string address, string user) =>
        TryAsync(address, user, new UserRecord(new UserId(1), user, Role.CryptoUser, default, 1));

    private Task<Outcome<UserRecord>> TryAsync(string address, string user, Outcome<UserRecord> result, ulong tag = 0) =>
        _throttle.RunAttemptAsync(address, user, tag, () => ValueTask.FromResult(result), TestContext.Current.CancellationToken).AsTask();
}
