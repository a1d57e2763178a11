using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>
/// Logs a crypto user in whenever calls need it. Calls that fail together share one attempt. A wrong password is never sent again, because
/// the fifth wrong attempt would lock the user. A locked user is tried again, because the HSMs don't count these attempts.
/// </summary>
internal sealed class LoginAttempts(HsmClient client, string user, Func<CancellationToken, ValueTask<byte[]>> readPassword) : IDisposable
{
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(1);

    // Never disposed, because a running attempt uses it. It has no handle and no timer.
    private readonly CancellationTokenSource _disposed = new();

    // The refusals of wrong passwords, by their hashes. Only the running attempt uses it.
    private readonly Dictionary<string, HsmRefusedException> _wrong = [];

    // Guards _attempt. The running attempt writes the two fields after it.
    private readonly Lock _lock = new();
    private Task _attempt = Task.CompletedTask;
    private long _refusedAt;
    private volatile int _count;

    /// <summary>The number of successful logins.</summary>
    public int Count => _count;

    /// <summary>Logs in, unless that has happened since <see cref="Count"/> was <paramref name="before"/>.</summary>
    /// <param name="noteWrong">Called with the cause if an HSM finds the password wrong.</param>
    /// <param name="cancel">Only ends the wait. The attempt continues, because its result decides whether the password is sent again.</param>
    public Task LogInAsync(int before, TimeProvider time, Action<string>? noteWrong, CancellationToken cancel)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HsmClient));
            if (_count != before)
            {
                return Task.CompletedTask;
            }

            var isPaused =
                _attempt.Exception?.InnerException is HsmRefusedException { Rv: Ckr.PinIncorrect or Ckr.PinLocked }
                && time.GetElapsedTime(_refusedAt) < PauseAfterRefusal;
            if (_attempt.IsCompleted && !isPaused)
            {
                _attempt = OwnThreads.Start(() => TryAsync(time, noteWrong));
            }

            return _attempt.WaitAsync(cancel);
        }
    }

    public void Dispose() => _disposed.Cancel();

    private async Task TryAsync(TimeProvider time, Action<string>? noteWrong)
    {
        var password = await readPassword(_disposed.Token).InContext();
        var hash = Convert.ToHexString(SHA256.HashData(password));
        try
        {
            if (_wrong.TryGetValue(hash, out var before))
            {
                throw new HsmRefusedException("Login", before.Rv, before.Cause);
            }

            // The owner clears its password after it has disposed this object.
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(HsmClient));
            await client.LoginAsync(UserType.User, user, password, CancellationToken.None).InContext();
            client.Logger.LoggedIn(user);
            _wrong.Clear();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.UserAlreadyLoggedIn)
        {
            // The login has not ended.
        }
        catch (HsmRefusedException refusal)
        {
            _refusedAt = time.GetTimestamp();
            if (!_wrong.ContainsKey(hash))
            {
                client.Logger.LoginRefused(user, refusal.Cause);
            }

            if (refusal.Rv == Ckr.PinIncorrect && _wrong.TryAdd(hash, refusal))
            {
                noteWrong?.Invoke(refusal.Cause);
            }

            throw;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(password);
        }

        Interlocked.Increment(ref _count);
    }
}
