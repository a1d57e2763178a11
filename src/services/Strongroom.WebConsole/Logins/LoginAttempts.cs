using System.Net;

namespace Strongroom.WebConsole.Logins;

/// <summary>Limits the password logins that one address can try for one name. So a stranger's failures don't lock the user out at other addresses.</summary>
internal sealed class LoginAttempts(TimeProvider time)
{
    private const int MaxSources = 100_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _attempts = [];
    private long _since = time.GetTimestamp();

    /// <summary>Counts an attempt, and returns whether it is allowed. All counts begin again every few minutes.</summary>
    public bool TryCount(string name, string address)
    {
        var key = KeyOf(name, address);
        lock (_lock)
        {
            if (time.GetElapsedTime(_since) >= TimeSpan.FromMinutes(PasswordLogins.PauseMinutes) || _attempts.Count >= MaxSources)
            {
                _attempts.Clear();
                _since = time.GetTimestamp();
            }

            var count = _attempts.GetValueOrDefault(key) + 1;
            _attempts[key] = count;
            return count <= PasswordLogins.MaxFailures;
        }
    }

    public void Forget(string name, string address)
    {
        lock (_lock)
        {
            _attempts.Remove(KeyOf(name, address));
        }
    }

    // Only the first 8 bytes of an IPv6 address count, because one client can use a whole /64.
    private static string KeyOf(string name, string address)
    {
        var prefix = IPAddress.TryParse(address, out var ip) && !ip.IsIPv4MappedToIPv6 ? ip.GetAddressBytes().Take(8) : null;
        var source = prefix is null ? address : Convert.ToHexString([.. prefix]);
        return Secrets.Hash($"{source} {name.ToUpperInvariant()}");
    }
}
