using System.Net;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Client.Keys;

namespace Strongroom.Lab.Client;

/// <summary>Has one login, and keeps the keys that it has found, as an application does.</summary>
internal sealed class Signer : IDisposable
{
    private const ulong CkrKeyHandleInvalid = 0x60,
        CkrPinIncorrect = 0xA0,
        CkrUserNotLoggedIn = 0x101;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, HsmECDsa> _keys = [];
    private HsmKeyStore? _store;

    public async Task<string> RunAsync(string[] words)
    {
        try
        {
            return words is ["sign", var label] ? await SignAsync(label) : await LogInAsync(words[1], words[2].Split(':', 2), words.ElementAtOrDefault(3));
        }
        catch (Exception failed) when (IsDenial(failed))
        {
            return $"denied {failed.Message}";
        }
        catch (Exception failed) when (failed is CryptographicException or HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            return $"unavailable {failed.Message}";
        }
    }

    public void Dispose()
    {
        _keys.Clear();
        _store?.Dispose();
        _store = null;
    }

    private static bool IsDenial(Exception failed) =>
        failed.GetBaseException() is KeyNotFoundException or HsmRefusedException { Rv: CkrPinIncorrect or CkrUserNotLoggedIn or CkrKeyHandleInvalid };

    private async Task<string> LogInAsync(string configuration, string[] pin, string? address)
    {
        Dispose();
        var options = HsmClientOptions.FromFile(configuration);
        if (address is not null)
        {
            options = options with { Hsms = [new(IPAddress.Parse(address), 2223)], FollowCluster = false, TriesAgain = false };
            options = options with { ReachWithin = Patience, AnswerWithin = Patience };
        }

        _store = await HsmKeyStore.OpenAsync(options, pin[0], pin[1]);
        return "ok";
    }

    private async Task<string> SignAsync(string label)
    {
        if (_store is null)
        {
            return "denied not logged in";
        }

        if (!_keys.TryGetValue(label, out var key))
        {
            _keys[label] = key = await _store.GetECDsaAsync(label);
        }

        return $"ok {Convert.ToHexString(key.SignHash(new byte[32]))}";
    }
}
