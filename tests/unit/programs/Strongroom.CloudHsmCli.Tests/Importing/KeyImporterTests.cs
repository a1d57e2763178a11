using System.Text;
using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.CloudHsmCli.Tests.Importing;

public sealed class KeyImporterTests
{
    [Fact]
    public async Task Import_has_a_note_when_another_secret_key_has_the_label()
    {
        using var key = new ClearKey(Cko.SecretKey, Ckk.Aes, new byte[32]);
        var importer = new KeyImporter(new MemoryTarget(), key);

        Assert.Empty(await ImportAsync("data"));
        Assert.Empty(await ImportAsync("other"));
        var note = Assert.Single(await ImportAsync("data"));
        Assert.StartsWith("another secret key has this label", note, StringComparison.Ordinal);

        async Task<List<string>> ImportAsync(string label)
        {
            var stored = await importer.StoreAsync(TokenKey(label), ofPublicKey: null);
            return await importer.DescribeOthersAsync(stored.Key);
        }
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

    private static ImportTemplate TokenKey(string label) => new([new(Cka.Label, Encoding.UTF8.GetBytes(label)), new(Cka.Token, new byte[] { 1 })], []);

    // An object's handle is its index in Created.
    private sealed class MemoryTarget : IImportTarget
    {
        public List<WireAttribute[]> Created { get; } = [];

        public List<ulong> Destroyed { get; } = [];

        public Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query)
        {
            var handles = Enumerable.Range(0, Created.Count).Select(index => (ulong)index).Except(Destroyed);
            var found = handles.Where(handle => query.All(wanted => Has(handle, wanted))).ToList();
            return Task.FromResult<IReadOnlyList<ulong>>(found);
        }

        public async Task<bool> HasAsync(WireAttribute[] query) => await FindAsync(query) is not [];

        public Task<byte[]> ReadAsync(ulong handle, ulong type) => Task.FromResult(Read(handle, type));

        public Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes) => CreateAsync(attributes);

        public Task<ulong> CreateAsync(WireAttribute[] attributes)
        {
            Created.Add(attributes);
            return Task.FromResult((ulong)(Created.Count - 1));
        }

        public Task DestroyAsync(ulong handle)
        {
            Destroyed.Add(handle);
            return Task.CompletedTask;
        }

        private static byte[] BytesOf(WireAttribute attribute) => attribute.Value.GetValueOrDefault().ToArray();

        private byte[] Read(ulong handle, ulong type) => BytesOf(Array.Find(Created[(int)handle], attribute => attribute.Type == type));

        private bool Has(ulong handle, WireAttribute wanted) => Read(handle, wanted.Type).SequenceEqual(BytesOf(wanted));
    }
}
