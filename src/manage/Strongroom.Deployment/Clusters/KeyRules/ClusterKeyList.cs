using System.Buffers.Binary;
using System.Text;
using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.KeyRules;

/// <summary>Lists the secret and private keys of a cluster.</summary>
public static class ClusterKeyList
{
    private const int PageSize = 4096;
    private const int ConcurrentRequests = 128;

    private static readonly Dictionary<ulong, string> KeyTypes = new()
    {
        [Ckk.Rsa] = "RSA",
        [Ckk.Ec] = "EC",
        [Ckk.GenericSecret] = "generic",
        [Ckk.Des3] = "3DES",
        [Ckk.Aes] = "AES",
        [Ckk.EcEdwards] = "EdDSA",
        [Ckk.EcMontgomery] = "Montgomery",
        [Ckk.MlKem] = "ML-KEM",
        [Ckk.MlDsa] = "ML-DSA",
    };

    /// <summary>Returns a key's reference as all commands print it.</summary>
    public static string Reference(ulong handle) => $"0x{handle:x16}";

    /// <summary>Returns the private and secret keys of all users.</summary>
    /// <remarks><see cref="KeyFacts.MaterialSince"/> is left null. Take that time from the audit logs.</remarks>
    public static async Task<IReadOnlyList<KeyFacts>> ReadAsync(HsmClient admin, string cluster, CancellationToken cancel)
    {
        // PKCS#11 gives an admin no read-only session.
        await using var session = await admin.OpenSessionAsync(readWrite: true, cancel);
        const int ClassIndex = 0,
            TypeIndex = 1,
            LabelIndex = 2;
        var all = await SearchAsync(session, [], [Cka.Class, Cka.KeyType, Cka.Label], cancel);

        // Admins can search by CKA_EXTRACTABLE, but they can't read it.
        var extractable = await FindByFlagAsync(admin, Cka.Extractable, true, cancel);

        var keys = new List<KeyFacts>();
        var nonPublic = all.Where(key => ReadNumber(key.Attributes[ClassIndex]) is Cko.PrivateKey or Cko.SecretKey);
        foreach (var batch in nonPublic.Chunk(ConcurrentRequests))
        {
            keys.AddRange((await Task.WhenAll(batch.Select(DescribeAsync))).OfType<KeyFacts>());
        }

        return keys;

        async Task<KeyFacts?> DescribeAsync(WireFoundKey key)
        {
            try
            {
                var info = await admin.GetKeyInfoAsync(key.Handle, cancel);
                var keyClass = ReadNumber(key.Attributes[ClassIndex]) == Cko.SecretKey ? "secret" : "private";
                var type = ReadNumber(key.Attributes[TypeIndex]);
                var label = Encoding.UTF8.GetString(key.Attributes[LabelIndex].Value.GetValueOrDefault().Span);
                return new KeyFacts(cluster, Reference(key.Handle), label)
                {
                    Owner = info.Owner,
                    Kind = $"{KeyTypes.GetValueOrDefault(type, $"type 0x{type:x}")} {keyClass} key",
                    IsExtractable = extractable.Contains(key.Handle),
                    Approvals = (int)info.ManageQuorum,
                };
            }
            catch (HsmRefusedException refused) when (refused.Rv == Ckr.ObjectHandleInvalid)
            {
                return null; // The key was destroyed after the search.
            }
        }
    }

    /// <summary>Returns the handles of the keys with this label, including public keys, whoever owns them.</summary>
    public static async Task<HashSet<ulong>> FindByLabelAsync(HsmClient admin, string label, CancellationToken cancel, bool withPrivateKeys = true)
    {
        await using var session = await admin.OpenSessionAsync(readWrite: true, cancel);
        WireQueryTerm[] query = [new((ulong)QueryOperator.Equal, Cka.Label, Encoding.UTF8.GetBytes(label))];
        var keys = await SearchAsync(session, query, [Cka.Class], cancel);
        return [.. keys.Where(key => withPrivateKeys || ReadNumber(key.Attributes[0]) != Cko.PrivateKey).Select(key => key.Handle)];
    }

    /// <summary>Returns the handles of the keys whose Boolean attribute has this value, whoever owns them.</summary>
    public static async Task<HashSet<ulong>> FindByFlagAsync(HsmClient admin, ulong attribute, bool value, CancellationToken cancel)
    {
        await using var session = await admin.OpenSessionAsync(readWrite: true, cancel);
        WireQueryTerm[] query = [new((ulong)QueryOperator.Equal, attribute, new[] { Convert.ToByte(value) })];
        return [.. (await SearchAsync(session, query, [], cancel)).Select(key => key.Handle)];
    }

    private static ulong ReadNumber(WireAttributeResult attribute) => BinaryPrimitives.ReadUInt64LittleEndian(attribute.Value.GetValueOrDefault().Span);

    private static async Task<List<WireFoundKey>> SearchAsync(HsmSession session, WireQueryTerm[] query, ulong[] types, CancellationToken cancel)
    {
        var found = new List<WireFoundKey>();
        SearchKeysReply page;
        do
        {
            var lastHandle = found.Count == 0 ? 0 : found[^1].Handle;
            page = await session.SearchAsync(query, after: lastHandle, skip: 0, PageSize, count: false, types, cancel);
            found.AddRange(page.Keys);
        } while (page.More);
        return found;
    }
}
