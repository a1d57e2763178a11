using System.Security.Cryptography;
using System.Text;
using Strongroom.Client;
using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.CloudHsmCli.Tests.Importing;

public sealed class KeyImporterTests
{
    private const string Namesake = "new; another secret key has this label";

    [Theory]
    [InlineData(Ckk.Aes)]
    [InlineData(Ckk.GenericSecret)]
    public async Task Secret_key_is_stored_once_for_each_label_and_value(ulong type)
    {
        var target = new MemoryTarget();

        Assert.Equal("new", await ImportAsync(target, type, 1, TokenKey("data")));
        Assert.Equal("stored", await ImportAsync(target, type, 1, TokenKey("data")));
        Assert.Equal("new", await ImportAsync(target, type, 1, TokenKey("other")));
        Assert.StartsWith(Namesake, await ImportAsync(target, type, 2, TokenKey("data")), StringComparison.Ordinal);
        Assert.StartsWith("stored", await ImportAsync(target, type, 2, TokenKey("data")), StringComparison.Ordinal);

        Assert.Equal(3, (await target.FindAsync([])).Count);
    }

    [Theory]
    [InlineData(Ckk.Aes)]
    [InlineData(Ckk.GenericSecret)]
    public async Task Secret_key_is_stored_again_when_the_values_cannot_be_compared(ulong type)
    {
        var target = new MemoryTarget { CanCompare = false };
        await ImportAsync(target, type, 1, TokenKey("data"));

        Assert.StartsWith(Namesake, await ImportAsync(target, type, 2, TokenKey("data")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Secret_key_is_stored_again_when_the_stored_one_lacks_a_required_attribute()
    {
        var (target, plain) = (new MemoryTarget(), TokenKey("data"));
        await ImportAsync(target, Ckk.Aes, 1, plain);

        var wrapping = plain with { Required = [.. plain.Required, new(Cka.Wrap, new byte[] { 1 })] };

        Assert.StartsWith(Namesake, await ImportAsync(target, Ckk.Aes, 1, wrapping), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Probe_imports_a_session_key_and_destroys_it()
    {
        using var key = new ClearKey(Cko.SecretKey, Ckk.Aes, new byte[32]);
        var target = new MemoryTarget();

        await new KeyImporter(target, key).ProbeAsync(TokenKey("data"));

        var probe = Assert.Single(target.Destroyed);
        Assert.Single(target.Created);
        Assert.Equal(new byte[] { 0 }, await target.ReadAsync(probe, Cka.Token));
    }

    [Theory]
    [InlineData(null, null, false)]
    [InlineData(null, null, true)]
    [InlineData("01", null, false)]
    [InlineData(null, "02", false)]
    public async Task Pair_gets_the_given_id_or_that_of_its_public_key(string? privateId, string? publicId, bool isOlder)
    {
        using var key = CreatePrivateKey();
        var target = new MemoryTarget { IsOlder = isOlder };
        static ImportTemplate WithId(string? id) =>
            TokenKey("web") with
            {
                Required = [.. TokenKey("web").Required, .. id is null ? [] : new WireAttribute[] { new(Cka.Id, Convert.FromHexString(id)) }],
            };

        var stored = await new KeyImporter(target, key).StoreAsync(WithId(privateId), WithId(publicId));

        var expected = (privateId ?? publicId) is { } given ? Convert.FromHexString(given) : SHA256.HashData(key.PublicKey!)[..20];
        Assert.Equal(expected, await target.ReadAsync(stored.Key, Cka.Id));
        Assert.Equal(expected, await target.ReadAsync(stored.PublicKey!.Value, Cka.Id));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Simultaneous_imports_store_each_key_once(bool isPair)
    {
        using var key = isPair ? CreatePrivateKey() : new ClearKey(Cko.SecretKey, Ckk.Aes, new byte[32]);
        var target = new MemoryTarget();
        Task<(ulong Key, ulong? PublicKey, bool IsNew)> StoreAsync() =>
            new KeyImporter(target, key).StoreAsync(TokenKey("web"), isPair ? TokenKey("web") : null);
        target.Meanwhile = StoreAsync;

        var slower = await StoreAsync();

        Assert.False(slower.IsNew);
        Assert.Equal(isPair ? 2 : 1, (await target.FindAsync([])).Count);
    }

    private static ClearKey CreatePrivateKey()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new(Cko.PrivateKey, Ckk.Ec, key.ExportPkcs8PrivateKey()) { PublicKey = key.ExportSubjectPublicKeyInfo() };
    }

    private static ImportTemplate TokenKey(string label) => new([new(Cka.Label, Encoding.UTF8.GetBytes(label)), new(Cka.Token, new byte[] { 1 })], []);

    // Returns whether the key is new, and the notes.
    private static async Task<string> ImportAsync(MemoryTarget target, ulong type, byte value, ImportTemplate wanted)
    {
        using var key = new ClearKey(Cko.SecretKey, type, [value, .. new byte[31]]);
        var importer = new KeyImporter(target, key);
        var stored = await importer.StoreAsync(wanted, ofPublicKey: null);
        var notes = await importer.DescribeOthersAsync(stored.Key);
        return string.Join("; ", notes.Prepend(stored.IsNew ? "new" : "stored"));
    }

    // An object's handle is its index in Created.
    private sealed class MemoryTarget : IImportTarget
    {
        public List<WireAttribute[]> Created { get; } = [];

        public List<ulong> Destroyed { get; } = [];

        /// <summary>False: keys may not sign.</summary>
        public bool CanCompare { get; init; } = true;

        /// <summary>True: an HSM of 0.11.0.</summary>
        public bool IsOlder { get; init; }

        /// <summary>Runs once, before the next object is stored.</summary>
        public Func<Task>? Meanwhile { get; set; }

        public Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query)
        {
            var handles = Enumerable.Range(0, Created.Count).Select(index => (ulong)index).Except(Destroyed);
            var found = handles.Where(handle => query.All(wanted => Has(handle, wanted))).ToList();
            return Task.FromResult<IReadOnlyList<ulong>>(found);
        }

        public ulong? ResultOf(Exception failure) => (failure as HsmRefusedException)?.Rv;

        public Task<byte[]> ReadAsync(ulong handle, ulong type) => Task.FromResult(Read(handle, type));

        public Task<byte[]?> TryMacAsync(ulong handle, ulong mechanism) => Task.FromResult(CanCompare ? SHA256.HashData(Read(handle, Cka.Value)) : null);

        public Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes)
        {
            var value = key.Bytes.ToArray();
            var length = new WireAttribute(Cka.ValueLen, BitConverter.GetBytes((ulong)value.Length));
            return CreateAsync([.. attributes, new(Cka.Value, value), length, .. key.PublicKey is null ? [] : Array.FindAll(Created[0], IsPublicValue)]);
        }

        public async Task<ulong> CreateAsync(WireAttribute[] attributes)
        {
            (var meanwhile, Meanwhile) = (Meanwhile, null);
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            var names = Array.FindAll(attributes, attribute => attribute.Type is Cka.Class or Cka.Label or Cka.Id);
            if (Array.Exists(attributes, attribute => attribute.Type == Cka.SrUnique) && (IsOlder || await FindAsync(names) is not []))
            {
                throw new HsmRefusedException("CreateObject", IsOlder ? Ckr.AttributeTypeInvalid : Ckr.AttributeValueInvalid, "refused");
            }

            Created.Add(attributes);
            return (ulong)(Created.Count - 1);
        }

        public Task DestroyAsync(ulong handle)
        {
            Destroyed.Add(handle);
            return Task.CompletedTask;
        }

        // The tests store the public key first.
        private static bool IsPublicValue(WireAttribute attribute) => attribute.Type is Cka.EcParams or Cka.EcPoint;

        private static byte[] BytesOf(WireAttribute attribute) => attribute.Value.GetValueOrDefault().ToArray();

        private byte[] Read(ulong handle, ulong type) => BytesOf(Array.Find(Created[(int)handle], attribute => attribute.Type == type));

        private bool Has(ulong handle, WireAttribute wanted) => Read(handle, wanted.Type).SequenceEqual(BytesOf(wanted));
    }
}
