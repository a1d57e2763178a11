using Strongroom.Client;
using Strongroom.Pkcs11;

namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>Changes which keys are trusted, in an admin's login.</summary>
public static class TrustedKeys
{
    /// <summary>Returns the only secret or public key with this label.</summary>
    /// <remarks>Private keys are ignored, because they can't be marked as trusted.</remarks>
    public static async Task<ulong> FindAsync(HsmClient admin, string label, CancellationToken cancel)
    {
        ulong[] keys = [.. (await ClusterKeyList.FindByLabelAsync(admin, label, cancel, withPrivateKeys: false)).Order()];
        return keys switch
        {
            [var only] => only,
            [] => throw new RefusalException("No secret or public key has this label.", "`cloudhsm-cli key list` shows the keys."),
            _ => throw new RefusalException(
                $"{keys.Length} keys have this label: {string.Join(", ", keys.Take(10).Select(ClusterKeyList.Reference))}",
                "Give the key's reference. `cloudhsm-cli key list --verbose` shows the owners."
            ),
        };
    }

    /// <summary>Sets CKA_TRUSTED. If the key already has this value, no change and no approvals are needed.</summary>
    public static async Task MarkAsync(HsmClient admin, ulong key, bool isTrusted, CancellationToken cancel)
    {
        await using var session = await admin.OpenSessionAsync(readWrite: true, cancel);
        byte[] wanted = [Convert.ToByte(isTrusted)];
        var attributes = await session.GetAttributesAsync(key, [Cka.Trusted], cancel);
        if (!attributes[0].Value.GetValueOrDefault().Span.SequenceEqual(wanted))
        {
            await session.SetAttributesAsync(key, [new(Cka.Trusted, wanted)], cancel);
        }
    }
}
