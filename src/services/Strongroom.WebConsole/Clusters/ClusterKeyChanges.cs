using System.Text;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>Creates, shares and deletes keys of a cluster.</summary>
internal static class ClusterKeyChanges
{
    // Parameters are the attributes of a secret key, or of a pair's public key.
    private static readonly (string Name, string Purpose, ulong Mechanism, WireAttribute[] Parameters)[] KeyTypes =
    [
        ("AES-256", "encrypt and decrypt", Ckm.AesKeyGen, [Number(Cka.ValueLen, 32)]),
        ("P-256", "sign", Ckm.EcKeyPairGen, [new(Cka.EcParams, Convert.FromHexString("06082A8648CE3D030107"))]),
        ("P-384", "sign", Ckm.EcKeyPairGen, [new(Cka.EcParams, Convert.FromHexString("06052B81040022"))]),
        ("RSA-2048", "sign", Ckm.RsaPkcsKeyPairGen, Rsa(2048)),
        ("RSA-3072", "sign", Ckm.RsaPkcsKeyPairGen, Rsa(3072)),
        ("RSA-4096", "sign", Ckm.RsaPkcsKeyPairGen, Rsa(4096)),
    ];

    public static IEnumerable<(string Value, string Text)> Kinds => KeyTypes.Select(kind => (kind.Name, $"{kind.Name}: {kind.Purpose}"));

    public static async Task<Reply> RunAsync(Visit visit)
    {
        var (cluster, login) = await ClusterLogin.RequireAsync(visit);
        var client = login.Client;
        var operation = visit["do"];
        var user = visit["user"].ToLowerInvariant();
        var next = cluster.Address("keys");
        await using var session = await client.OpenSessionAsync(readWrite: true, visit.Cancel);
        if (operation == "create")
        {
            visit.EventDetails["Label"] = visit["label"];
            await CreateAsync(visit, session);
            return new Done(next, "The key was created.");
        }

        var key = ClusterKeysTab.HandleOf(visit["item"]) ?? throw new RefusedException($"'{visit["item"]}' is not a key reference.");
        visit.EventDetails["KeyReference"] = ClusterKeysTab.ReferenceOf(key);
        if (operation == "delete")
        {
            visit.RequireConfirmation("delete");
            await session.DestroyObjectAsync(key, visit.Cancel);
            return new Done(next, "The key was deleted.");
        }

        var isSharing = operation == "share";
        var verb = isSharing ? "share" : "stop sharing";
        var info = await client.GetKeyInfoAsync(key, visit.Cancel);
        var change = new ClusterChange(
            $"{verb} the key {ClusterKeysTab.ReferenceOf(key)} with {user}",
            info.ManageQuorum,
            () => client.GenerateQuorumTokenAsync(QuorumService.KeyManagement, key),
            () => isSharing ? client.ShareKeyAsync(key, user) : client.UnshareKeyAsync(key, user)
        )
        {
            Check = () => isSharing ? RequireUserAsync() : Task.CompletedTask,
        };
        return await ApprovalsTab.RunOrRequestAsync(visit, cluster, login, change, next);

        Task RequireUserAsync() => RequestChecks.RequireUserAsync(visit, client, user, Role.CryptoUser);
    }

    private static Task CreateAsync(Visit visit, HsmSession session)
    {
        var (name, _, generator, parameters) = Array.Find(KeyTypes, kind => kind.Name == visit["kind"]);
        if (name is null)
        {
            throw new RefusedException("Choose a type.");
        }

        var mechanism = new WireMechanism(generator, Shape: 0);

        // Programs find the two keys of a pair by their common id.
        WireAttribute[] common =
        [
            new(Cka.Label, Encoding.UTF8.GetBytes(visit["label"])),
            new(Cka.Id, generator == Ckm.AesKeyGen ? System.Security.Cryptography.RandomNumberGenerator.GetBytes(16) : KeyPairId.CreateProvisional()),
            Flag(Cka.Token),
        ];
        WireAttribute[] secretOrPrivate = [.. common, Flag(Cka.Private), Flag(Cka.Extractable, visit.IsSet("extractable"))];
        WireAttribute[] onlyEncrypts = [Flag(Cka.Encrypt), Flag(Cka.Decrypt), Flag(Cka.Sign, false), Flag(Cka.Verify, false)];
        return generator == Ckm.AesKeyGen
            ? session.GenerateKeyAsync(mechanism, [.. secretOrPrivate, .. parameters, .. onlyEncrypts], visit.Cancel)
            : session.GenerateKeyPairAsync(
                mechanism,
                [.. common, .. parameters, Flag(Cka.Verify), Flag(Cka.Private, false)],
                [.. secretOrPrivate, Flag(Cka.Sign)],
                visit.Cancel
            );
    }

    private static WireAttribute[] Rsa(ulong bits) => [Number(Cka.ModulusBits, bits), new(Cka.PublicExponent, new byte[] { 1, 0, 1 })];

    private static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    private static WireAttribute Flag(ulong type, bool value = true) => new(type, new[] { value ? (byte)1 : (byte)0 });
}
