using Strongroom.Files;
using Strongroom.Pkcs11;

namespace Strongroom.Client;

/// <summary>
/// A password that an HSM has refused. It can become right, for example when an admin creates the user. So it can be checked again, with
/// growing pauses. Each check repeats the first request with its number, which the HSMs don't count as another wrong attempt.
/// </summary>
internal sealed class WrongPassword(ulong request, string cause, TimeProvider time)
{
    private static readonly TimeSpan CheckWaitLimit = TimeSpan.FromSeconds(1);

    private RetryPause _pause = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(15));
    private long _checkedAt = time.GetTimestamp();
    private Task<bool> _check = Task.FromResult(false);

    public string Cause => cause;

    public bool HasBecomeRight => _check is { IsCompletedSuccessfully: true, Result: true };

    /// <summary>Retries the password if that is due. Waits only briefly, because only a refusal takes long.</summary>
    public async Task CheckIfDueAsync(HsmClient client, string user, byte[] password)
    {
        if (_check.IsCompleted && !HasBecomeRight && time.GetElapsedTime(_checkedAt) >= _pause.Length)
        {
            _check = CheckAsync(client, user, password);
            await _check.WaitAsync(CheckWaitLimit, OwnThreads.Time).InContextQuietly();
        }
    }

    // Returns whether the login succeeds now. The caller may clear the password meanwhile, as LoginAsync copies it.
    private async Task<bool> CheckAsync(HsmClient client, string user, byte[] password)
    {
        var login = client.LoginAsync(user, password, request);
        await login.InContextQuietly();
        _checkedAt = time.GetTimestamp();
        if (login.Exception?.InnerException is HsmRefusedException { Rv: Ckr.PinIncorrect })
        {
            _pause = _pause.Next;
        }

        if (login.IsCompletedSuccessfully)
        {
            client.Logger.LoggedIn(user);
        }

        return login.IsCompletedSuccessfully;
    }
}
