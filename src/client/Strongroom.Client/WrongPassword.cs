using Strongroom.Files;

namespace Strongroom.Client;

/// <summary>
/// A password that an HSM has refused. It can become right, for example when an admin creates the user. So it can be checked again, with
/// growing pauses. Each check repeats the first request with its number, which the HSMs don't count as another wrong attempt.
/// </summary>
internal sealed class WrongPassword(ulong request, string cause, TimeProvider time)
{
    private RetryPause _pause = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(15));
    private long _checkedAt = time.GetTimestamp();
    private Task<bool> _check = Task.FromResult(false);

    public string Cause => cause;

    public bool HasBecomeRight => _check is { IsCompletedSuccessfully: true, Result: true };

    /// <summary>The check runs in the background, because the HSM delays its answer to a wrong password.</summary>
    public void CheckIfDue(HsmClient client, string user, byte[] password)
    {
        if (_check.IsCompleted && time.GetElapsedTime(_checkedAt) >= _pause.Length)
        {
            _pause = _pause.Next;
            _check = CheckAsync(client, user, password);
        }
    }

    // LoginAsync copies the password before its first wait.
    private async Task<bool> CheckAsync(HsmClient client, string user, byte[] password)
    {
        var login = client.LoginAsync(user, password, request);
        await login.InContextQuietly();
        _checkedAt = time.GetTimestamp();
        return login.IsCompletedSuccessfully;
    }
}
