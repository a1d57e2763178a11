using Strongroom.Client;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>Uses one existing key of a restored cluster, as an application would. The result is discarded.</summary>
internal static class ClusterKeyTrial
{
    private const int KeysPerType = 20;

    private static readonly (ulong Type, Use Use, WireMechanism Mechanism)[] Uses =
    [
        (Ckk.Aes, Use.Encrypt, new(Ckm.CloudhsmAesGcm, (ulong)Shape.Gcm, Aad: ReadOnlyMemory<byte>.Empty, Bits: 128)),
        (Ckk.Ec, Use.Sign, new(Ckm.EcdsaSha256, (ulong)Shape.None)),
        (Ckk.Rsa, Use.Sign, new(Ckm.Sha256RsaPkcs, (ulong)Shape.None)),
    ];

    /// <returns>A description of the use.</returns>
    /// <exception cref="RefusalException">The user can't use any key.</exception>
    public static async Task<string> RunAsync(HsmClientOptions hsm, string user, ReadOnlyMemory<byte> password, CancellationToken cancel)
    {
        await using var client = new HsmClient(hsm);
        await client.LoginAsync(UserType.User, user, password, cancel);
        await using var session = await client.OpenSessionAsync(readWrite: false, cancel);
        var cause = "the user has no AES key that may encrypt, and no EC or RSA key that may sign";
        foreach (var (type, use, mechanism) in Uses)
        {
            var permission = use == Use.Sign ? Cka.Sign : Cka.Encrypt;
            WireAttribute[] template = [new(Cka.KeyType, BitConverter.GetBytes(type)), new(permission, new byte[] { 1 })];
            foreach (var key in (await session.FindAsync(template, cancel)).Take(KeysPerType))
            {
                try
                {
                    await session.PerformAsync(use, mechanism, key, "strongroom backup verify"u8.ToArray(), cancel);
                    return $"{user} has {(use == Use.Sign ? "signed" : "encrypted")} with the cluster's key {ClusterKeyList.Reference(key)}";
                }
                catch (HsmRefusedException refused) when (refused.Rv is not (Ckr.DeviceError or Ckr.GeneralError or Ckr.FunctionFailed))
                {
                    cause = refused.Message; // For example, each use of this key needs approvals.
                }
            }
        }

        throw new RefusalException($"{user} could not use a key of the backup: {cause}.", "Name another --hsm-user, or create a key and make a new backup.");
    }
}
