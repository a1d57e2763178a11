using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>
/// Logs a crypto user in whenever calls need it. Calls that fail together share one attempt. A wrong password counts only once, because
/// the fifth wrong attempt would lock the user. A locked user is tried again, because the HSMs don't count these attempts.
/// </summary>
internal sealed class LoginAttempts(HsmClient client, string user, Func<CancellationToken, ValueTask<byte[]>> readPassword) : IDisposable
{
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PasswordWithin = TimeSpan.FromSeconds(30);

    // Never disposed, because a running attempt uses it. It has no handle and no timer.
    private readonly CancellationTokenSource _disposed = new();

    // By the hashes of the passwords. Only the running attempt uses it.
    private readonly Dictionary<string, WrongPassword> _wrongPasswords = [];

    // Guards _attempt. The running attempt writes the two fields after it.
    private readonly Lock _lock = new();
    private Task _attempt = Task.CompletedTask;
    private (string Cause, long At)? _failure;
    private volatile int _count;

    /// <summary>Whether a wrong password is checked again. If false, it is never sent again.</summary>
    public bool RechecksWrongPasswords { get; init; }

    public int Count => _count;

    /// <summary>Logs in, unless another call has done so since the caller read <see cref="Count"/>.</summary>
    /// <param name="onWrongPassword">Called with the cause if an HSM finds the password wrong.</param>
    /// <param name="cancel">Only ends the wait. The attempt continues, because its result decides whether the password is sent again.</param>
    public Task LogInAsync(int countBefore, TimeProvider time, Action<string>? onWrongPassword, CancellationToken cancel)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HsmClient));
            if (_count != countBefore)
            {
                return Task.CompletedTask;
            }

            if (_attempt.IsCompleted && !HasJustFailed(time))
            {
                _attempt = OwnThreads.Start(() => AttemptAsync(time, onWrongPassword));
            }

            return _attempt.WaitAsync(cancel);
        }
    }

    public void Dispose() => _disposed.Cancel();

    private bool HasJustFailed(TimeProvider time) => _failure is { } failure && time.GetElapsedTime(failure.At) < PauseAfterRefusal;

    private async Task AttemptAsync(TimeProvider time, Action<string>? onWrongPassword)
    {
        byte[] password = [];
        try
        {
            password = await ReadPasswordAsync().InContext();
            await SendAsync(password, time, onWrongPassword).InContext();
            _failure = null;
            _count++;
        }
        catch (Exception failed) when (IsPasswordRefused(failed) || IsPasswordUnreadable(failed))
        {
            // Don't log the same cause twice in a row.
            if (failed.Message != _failure?.Cause)
            {
                client.Logger.LoginRefused(user, failed.Message);
            }

            _failure = (failed.Message, time.GetTimestamp());
            throw;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(password);
        }

        static bool IsPasswordRefused(Exception e) => e is HsmRefusedException { Rv: Ckr.PinIncorrect or Ckr.PinLocked };
        bool IsPasswordUnreadable(Exception e) => e is HsmUnreachableException && password is [];
    }

    private async Task<byte[]> ReadPasswordAsync()
    {
        using var timeout = new CancellationTokenSource(PasswordWithin, OwnThreads.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token, timeout.Token);
        try
        {
            // The program's function may block, and may ignore the token.
            return await OwnThreads.Start(() => readPassword(deadline.Token).AsTask()).WaitAsync(deadline.Token).InContext();
        }
        catch (Exception failed)
        {
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HsmClient));
            var cause = timeout.IsCancellationRequested ? $"the callback has not returned within {PasswordWithin.TotalSeconds} s" : failed.Message;
            throw new HsmUnreachableException($"Cannot read the password: {cause}", mayHaveTakenEffect: false, failed);
        }
    }

    // Logs in with the password. If it was wrong before, it is only rechecked in a way that can't lock the user.
    private async Task SendAsync(byte[] password, TimeProvider time, Action<string>? onWrongPassword)
    {
        // After disposal the password may have been cleared, and would count as a wrong attempt.
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HsmClient));
        var hash = Convert.ToHexString(SHA256.HashData(password));
        if (_wrongPasswords.TryGetValue(hash, out var refusedEarlier) && RechecksWrongPasswords)
        {
            await refusedEarlier.CheckIfDueAsync(client, user, password).InContext();
        }

        if (refusedEarlier is { HasBecomeRight: false })
        {
            throw new HsmRefusedException("Login", Ckr.PinIncorrect, refusedEarlier.Cause);
        }

        _wrongPasswords.Remove(hash);
        var requestNumber = client.NextCreationNumber();

        try
        {
            await client.LoginAsync(user, password, requestNumber).InContext();
            _wrongPasswords.Clear();
            client.Logger.LoggedIn(user);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserAlreadyLoggedIn)
        {
            // The login has not ended.
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.PinIncorrect)
        {
            _wrongPasswords.Add(hash, new(requestNumber, refusal.Cause, time));
            onWrongPassword?.Invoke(refusal.Cause);
            throw;
        }
    }
}
