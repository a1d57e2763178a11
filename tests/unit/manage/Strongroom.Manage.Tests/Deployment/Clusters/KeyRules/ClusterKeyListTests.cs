using System.Text;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.KeyRules;

public sealed class ClusterKeyListTests : IAsyncDisposable
{
    private static readonly StoredKey[] Keys =
    [
        new(1, Cko.SecretKey, Ckk.Aes, "twice", true),
        new(2, Cko.PrivateKey, Ckk.Rsa, "pair", false),
        new(3, Cko.PublicKey, Ckk.Rsa, "pair", false),
        new(4, Cko.SecretKey, Ckk.Aes, "destroyed", false),
        new(10, Cko.SecretKey, 0x999, "twice", false),
    ];

    private readonly ScriptedServingHsm _site = new();

    public ClusterKeyListTests() => _site.Hsm.On<SearchKeysRequest, SearchKeysReply>(request => Search(Keys, request));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task List_has_the_facts_of_all_secret_and_private_keys_that_still_exist()
    {
        _site.Hsm.On<GetKeyInfoRequest, GetKeyInfoReply>(request =>
            request.Key == 4 ? throw new HsmRefusedException("", Ckr.ObjectHandleInvalid, "gone") : new($"user{request.Key}", [], request.Key + 1, 0)
        );

        var keys = await ClusterKeyList.ReadAsync(_site.Admin, "c", Cancel);

        Assert.Equal(
            """
            c 0x0000000000000001 twice user1 AES secret key True 2
            c 0x0000000000000002 pair user2 RSA private key False 3
            c 0x000000000000000a twice user10 type 0x999 secret key False 11
            """,
            string.Join('\n', keys.Select(key => $"{key.Scope} {key.Id} {key.Name} {key.Owner} {key.Kind} {key.IsExtractable} {key.Approvals}"))
        );
    }

    [Fact]
    public async Task List_names_each_key_type_and_fails_when_the_hsm_refuses_an_existing_key()
    {
        ulong[] types = [Ckk.Ec, Ckk.GenericSecret, Ckk.Des3, Ckk.EcEdwards, Ckk.EcMontgomery, Ckk.MlKem, Ckk.MlDsa];
        StoredKey[] stored = [.. types.Select((type, at) => new StoredKey((ulong)at + 1, Cko.SecretKey, type, "a", false))];
        _site.Hsm.On<SearchKeysRequest, SearchKeysReply>(request => Search(stored, request));
        _site.Hsm.On((GetKeyInfoRequest _) => new GetKeyInfoReply("user", [], 0, 0));

        var keys = await ClusterKeyList.ReadAsync(_site.Admin, "c", Cancel);

        var names = keys.Select(key => key.Kind!.Split(' ')[0]);
        Assert.Equal("EC generic 3DES EdDSA Montgomery ML-KEM ML-DSA", string.Join(' ', names));
        _site.Hsm.Refuse(Function.GetKeyInfo, Ckr.ArgumentsBad, "refused");
        await Assert.ThrowsAsync<HsmRefusedException>(() => ClusterKeyList.ReadAsync(_site.Admin, "c", Cancel));
    }

    [Fact]
    public async Task Label_names_a_trustable_key_only_when_one_key_that_is_not_private_has_it()
    {
        var none = await Assert.ThrowsAsync<RefusalException>(() => TrustedKeys.FindAsync(_site.Admin, "none", Cancel));
        var twice = await Assert.ThrowsAsync<RefusalException>(() => TrustedKeys.FindAsync(_site.Admin, "twice", Cancel));

        Assert.Equal(3UL, await TrustedKeys.FindAsync(_site.Admin, "pair", Cancel));
        Assert.Equal("2 3", string.Join(' ', (await ClusterKeyList.FindByLabelAsync(_site.Admin, "pair", Cancel)).Order()));
        Assert.StartsWith("No secret or public key", none.Message);
        Assert.Equal("2 keys have this label: 0x0000000000000001, 0x000000000000000a", twice.Message);
    }

    [Fact]
    public async Task Trust_mark_is_sent_only_when_it_changes()
    {
        _site.Hsm.On((GetAttributesRequest request) => new GetAttributesReply([new(Cka.Trusted, 0, new[] { (byte)(request.Handle % 2) })]));
        _site.Note(
            (SetAttributesRequest request) => $"{request.Handle} {request.Template[0].Type == Cka.Trusted} {request.Template[0].Value!.Value.Span[0]}",
            new SetAttributesReply()
        );

        foreach (var (key, isTrusted) in new[] { (1UL, true), (2UL, true), (3UL, false), (4UL, false) })
        {
            await TrustedKeys.MarkAsync(_site.Admin, key, isTrusted, Cancel);
        }

        Assert.Equal("2 True 1; 3 True 0", _site.Calls);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    // A page has two keys.
    private static SearchKeysReply Search(StoredKey[] keys, SearchKeysRequest request)
    {
        var found = Array.FindAll(keys, key =>
            key.Handle > request.After && request.Query.All(term => key.ValueOf(term.Type!.Value).AsSpan().SequenceEqual(term.Value!.Value.Span))
        );
        var page = found
            .Take(2)
            .Select(key => new WireFoundKey(key.Handle, [.. request.Types.Select(type => new WireAttributeResult(type, 0, key.ValueOf(type)))]));
        return new(0, [.. page], found.Length > 2);
    }

    private sealed record StoredKey(ulong Handle, ulong Class, ulong KeyType, string Label, bool IsExtractable)
    {
        public byte[] ValueOf(ulong type) =>
            type switch
            {
                Cka.Class => BitConverter.GetBytes(Class),
                Cka.KeyType => BitConverter.GetBytes(KeyType),
                Cka.Label => Encoding.UTF8.GetBytes(Label),
                Cka.Extractable => BitConverter.GetBytes(IsExtractable),
                _ => [],
            };
    }
}
