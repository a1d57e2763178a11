using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Wire;

namespace Strongroom.Migration.Tokens;

/// <summary>Imports through the PKCS#11 library.</summary>
internal sealed class TokenTarget(Pkcs11Token token) : IImportTarget
{
    private readonly Lazy<ImportKeyPair> _pair = new(() => new ImportKeyPair(token));

    public static ImportTemplate TemplateOf(ObjectAttributes required, ObjectAttributes defaults) => new(ToWire(required), ToWire(defaults));

    public Task<IReadOnlyList<ulong>> FindAsync(WireAttribute[] query) => Task.FromResult<IReadOnlyList<ulong>>(token.Find(FromWire(query)).FindAll(IsOwned));

    public ulong? ResultOf(Exception failure) => (ulong?)(failure as Pkcs11Exception)?.Result;

    /// <summary>Whether the logged-in user owns the object. Also true if the token does not report owners.</summary>
    public bool IsOwned(ulong handle) => token.Read(handle, Ck.Attribute.Owned)[Ck.Attribute.Owned] is not [0];

    public Task<byte[]> ReadAsync(ulong handle, ulong type) => Task.FromResult(token.Read(handle, (Ck.Attribute)type)[(Ck.Attribute)type]);

    public Task<ulong> ImportAsync(ClearKey key, WireAttribute[] attributes)
    {
        using var recipient = ImportKeyPair.ToRsa(_pair.Value.PublicKey);
        return Task.FromResult(_pair.Value.Import(RsaAesWrapping.Wrap(recipient, key.Bytes), FromWire(attributes)));
    }

    public Task<ulong> CreateAsync(WireAttribute[] attributes) => Task.FromResult(token.Create(FromWire(attributes)));

    public Task DestroyAsync(ulong handle)
    {
        token.Destroy(handle);
        return Task.CompletedTask;
    }

    private static WireAttribute[] ToWire(ObjectAttributes attributes) => [.. attributes.Values.Select(pair => new WireAttribute((ulong)pair.Key, pair.Value))];

    private static ObjectAttributes FromWire(WireAttribute[] attributes) =>
        attributes.Aggregate(new ObjectAttributes(), (all, attribute) => all.Set((Ck.Attribute)attribute.Type, attribute.Value!.Value.ToArray()));
}
