using Strongroom.CloudHsmCli.Crypto;
using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;

namespace Strongroom.CloudHsmCli.Importing;

/// <summary>Imports through the session of a command.</summary>
internal sealed class SessionTarget(HsmSession session, string user, CancellationToken cancel) : IImportTarget
{
    /// <summary>Returns the matching keys that the user owns, without those that are only shared.</summary>
    public async Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query)
    {
        var found = await session.FindAsync(query, cancel);
        var infos = await Task.WhenAll(found.Select(handle => session.Client.GetKeyInfoAsync(handle, cancel)));
        return [.. found.Where((_, index) => infos[index].Owner.Equals(user, StringComparison.OrdinalIgnoreCase))];
    }

    public ulong? ResultOf(Exception failure) => (failure as HsmRefusedException)?.Rv;

    public async Task<byte[]> ReadAsync(ulong handle, ulong type) =>
        (await session.GetAttributesAsync(handle, [type], cancel))[0].Value.GetValueOrDefault().ToArray();

    /// <summary>Returns the MAC of a fixed text, to compare secret keys.</summary>
    /// <returns>Null if the key may not sign, or if signing needs approval.</returns>
    public async Task<byte[]?> TryMacAsync(ulong handle, ulong mechanism)
    {
        // The signature would use up an approval.
        if ((await session.Client.GetKeyInfoAsync(handle, cancel)).UseQuorum > 1)
        {
            return null;
        }

        try
        {
            var data = "strongroom key comparison"u8.ToArray();
            return (await session.SignAsync(Mechanisms.Plain(mechanism), handle, data, cancel)).ToArray();
        }
        catch (HsmRefusedException refusal) when (refusal.Rv != Ckr.DeviceError)
        {
            return null;
        }
    }

    public Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes) => SecureImport.RunAsync(session, key, attributes, cancel);

    public Task<ulong> CreateAsync(WireAttribute[] attributes) => session.CreateObjectAsync(attributes, cancel);

    public Task DestroyAsync(ulong handle) => session.DestroyObjectAsync(handle, CancellationToken.None);
}
