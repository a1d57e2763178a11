using System.Globalization;
using System.Text;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>The keys that a cluster's user can see. The HSM searches them and divides them into pages.</summary>
internal static class ClusterKeysTab
{
    private const int PageSize = 25;

    private static readonly (ulong Type, string Name)[] Flags =
    [
        (Cka.Encrypt, "encrypt"),
        (Cka.Decrypt, "decrypt"),
        (Cka.Sign, "sign"),
        (Cka.Verify, "verify"),
        (Cka.Wrap, "wrap"),
        (Cka.Unwrap, "unwrap"),
        (Cka.Derive, "derive"),
        (Cka.Extractable, "extractable"),
        (Cka.Trusted, "trusted"),
    ];

    private static readonly Dictionary<ulong, string> Classes = new()
    {
        [Cko.PublicKey] = "public key",
        [Cko.PrivateKey] = "private key",
        [Cko.SecretKey] = "secret key",
    };

    private static readonly Dictionary<ulong, string> Types = new()
    {
        [Ckk.Rsa] = "RSA",
        [Ckk.Ec] = "EC",
        [Ckk.GenericSecret] = "Generic",
        [Ckk.Des3] = "3DES",
        [Ckk.Aes] = "AES",
        [Ckk.EcEdwards] = "EdDSA",
        [Ckk.EcMontgomery] = "Montgomery",
        [Ckk.MlKem] = "ML-KEM",
        [Ckk.MlDsa] = "ML-DSA",
        [Ckk.SlhDsa] = "SLH-DSA",
    };

    public static string ReferenceOf(ulong handle) => $"0x{handle:x16}";

    /// <summary>Returns null if the text is not a key reference.</summary>
    public static ulong? HandleOf(string reference) =>
        reference is ['0', 'x', .. var digits] && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var handle)
            ? handle
            : null;

    public static async Task<Html> ShowAsync(Visit visit, ShownCluster cluster, ClusterLogin login)
    {
        // PKCS#11 gives a security officer no read-only session.
        await using var session = await login.Client.OpenSessionAsync(readWrite: login.IsOfficer, visit.Cancel);
        WireQueryTerm[] query = visit.IsSet("text") ? [new((ulong)QueryOperator.Like, Cka.Label, Encoding.UTF8.GetBytes($"*{visit["text"]}*"))] : [];
        ulong[] attributeTypes = [Cka.Label, Cka.Class, Cka.KeyType, Cka.Id, Cka.ValueLen, Cka.ModulusBits, .. Flags.Select(flag => flag.Type)];
        var afterHandle = HandleOf(visit["after"]) ?? 0;
        var found = await session.SearchAsync(query, afterHandle, skip: 0, PageSize + 1, count: false, attributeTypes, visit.Cancel);
        if (!await session.IsLoggedInAsync(visit.Cancel))
        {
            throw new RefusedException($"Your login to {cluster.Id} has ended. Log out of the cluster, and log in again.");
        }

        var keys = found.Keys.Take(PageSize).ToArray();
        var infos = await Task.WhenAll(keys.Select(key => login.Client.GetKeyInfoAsync(key.Handle, visit.Cancel)));
        var uses = await LastKeyUses.ShowAsync(visit, login.Client, [.. keys.Select(key => key.Handle)]);
        var isCryptoUser = login.Role == Role.CryptoUser;
        var officerNotice = Notice("quiet", "Admins and auditors can't create or use keys. Log in as a crypto user for that.");
        var rows = keys.Select((key, index) => Row(cluster, login, key, infos[index], uses[index]));
        var firstPage = visit.IsSet("after") ? Address(after: null) : null;
        var nextPage = found.Keys.Length > PageSize ? Address(after: ReferenceOf(keys[^1].Handle)) : null;
        var list = Join(
            When(!isCryptoUser, officerNotice),
            Form.Filter("cluster", Field.Hidden("id", cluster.Id), Field.Hidden("tab", "keys"), Field.Optional("Label", "text", visit["text"])),
            Table(["Key", "Type", "Attributes", "Owner", "Last used", "Actions"], rows, "No keys were found."),
            Pager(firstPage, nextPage)
        );
        var create = Form.Dialog(
            "Create key",
            "Create a key in the cluster",
            cluster.FormAddress("key", "create"),
            Field.Text("Label", "label"),
            Field.Choice("Type", "kind", ClusterKeyChanges.Kinds),
            Field.Check("Extractable: the key can be wrapped and exported", "extractable")
        );
        return Card("Keys", list, When(isCryptoUser, create));

        string Address(string? after) => To("cluster", ("id", cluster.Id), ("tab", "keys"), ("text", visit["text"]), ("after", after));
    }

    private static Html?[] Row(ShownCluster cluster, ClusterLogin login, WireFoundKey key, GetKeyInfoReply info, Html lastUse)
    {
        var values = key.Attributes.Where(item => item.Value is not null).ToDictionary(item => item.Type, item => item.Value!.Value.ToArray());
        var reference = ReferenceOf(key.Handle);
        var label = Encoding.UTF8.GetString(values.GetValueOrDefault(Cka.Label, []));
        var name = label.Trim().OrNull() ?? reference;
        var shared = info.SharedWith.Select(user => user.Name).ToArray();
        var type = Number(Cka.KeyType);
        var bits = Number(Cka.ModulusBits) + (8 * Number(Cka.ValueLen)); // A missing attribute counts as 0.
        var typeAndSize = Types.GetValueOrDefault(type, $"0x{type:x}") + (bits > 0 ? $"-{bits}" : "");
        var trueFlags = Flags.Where(flag => values.GetValueOrDefault(flag.Type) is [not 0]).Select(flag => flag.Name);
        var isOwner = login.Role == Role.CryptoUser && info.Owner == login.User;
        var quorum = info.ManageQuorum > 1 || info.UseQuorum > 1 ? $"approvals: {info.ManageQuorum} to manage, {info.UseQuorum} to use" : "";
        var newUser = Field.Text("Crypto user", "user", hint: "This user can use the key, but not manage it.");
        var share = Form.Dialog("Share", $"Share {name}", cluster.FormAddress("key", "share", reference), newUser);
        var sharedUser = Field.Choice("Crypto user", "user", shared);
        var unshare = Form.Dialog("Stop sharing", $"Stop sharing {name}", cluster.FormAddress("key", "unshare", reference), sharedUser);
        var warning = Hint("This can't be undone. Only backups of the cluster will still have the key.");
        var delete = Form.Danger("Delete", $"Delete {name}?", cluster.FormAddress("key", "delete", reference), warning, Field.Confirmation("delete"));
        return
        [
            H($"<div>{label}</div>{Id(reference)}"),
            Below(typeAndSize, Classes.GetValueOrDefault(Number(Cka.Class), "")),
            Below(string.Join(", ", trueFlags), quorum),
            Below(info.Owner, shared.Length == 0 ? "" : "shared with " + string.Join(", ", shared)),
            lastUse,
            Actions(
                When(login.IsOfficer, Link(To("activity", ("key", reference), ("show", "all")), "Uses")),
                When(isOwner && Number(Cka.Class) != Cko.PublicKey, share),
                When(isOwner && shared.Length > 0, unshare),
                When(isOwner, delete)
            ),
        ];

        ulong Number(ulong attribute) => values.GetValueOrDefault(attribute) is { Length: 8 } value ? BitConverter.ToUInt64(value) : 0;
    }
}
