using Strongroom.Files;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.KeyFiles.Importing;

/// <summary>
/// Imports one key, for <c>key import</c> and <c>migrate files</c>. It recognizes a stored key pair by its public key, so an import can be repeated with
/// either command, even at the same time. A refused import leaves nothing in the HSM.
/// </summary>
public sealed class KeyImporter(IImportTarget target, ClearKey key)
{
    private readonly WireAttribute[] _typeAndValues = key.PublicKey is null ? [Number(Cka.KeyType, key.Type)] : PublicKeyDer.AttributesOf(key.PublicKey);

    /// <summary>Returns a stored private key that belongs to a certificate's public key, or null.</summary>
    public static async Task<ulong?> FindPrivateKeyAsync(IImportTarget target, byte[] publicKey)
    {
        try
        {
            var keys = await target.FindAsync([Number(Cka.Class, Cko.PrivateKey), .. PublicKeyDer.AttributesOf(publicKey)]);
            return keys is [var first, ..] ? first : null;
        }
        catch (Exception unknown) when (unknown is KeyFileException || KeyFileReader.IsDamage(unknown))
        {
            return null; // the HSM has no keys of this algorithm
        }
    }

    /// <summary>Returns the stored key, or null.</summary>
    /// <exception cref="KeyFileException">The stored private key lacks a required attribute.</exception>
    public Task<ulong?> FindAsync(ImportTemplate wanted) => key.PublicKey is null ? FindSecretKeyAsync(wanted) : FindAsync(key.Class, wanted);

    /// <summary>Stores the key and its public key. Skips an asymmetric token key that the HSM already has.</summary>
    /// <param name="ofPublicKey">The public key's template, or null for no public key. Label and id default to the private key's.</param>
    /// <exception cref="KeyFileException">A stored key lacks a required attribute.</exception>
    public async Task<(ulong Key, ulong? PublicKey, bool IsNew)> StoreAsync(ImportTemplate wanted, ImportTemplate? ofPublicKey)
    {
        var storedKey = await FindAsync(wanted);
        if (key.PublicKey is not null && storedKey is null)
        {
            wanted = wanted with { Defaults = [await ChooseIdAsync(wanted, ofPublicKey), .. wanted.Defaults] };
        }

        // The public key comes first, so that an interrupted import leaves no secret.
        ulong? createdPublicKey = null;
        ulong? publicKey = null;
        if (ofPublicKey is not null)
        {
            var label = await PrivateAttributeAsync(Cka.Label);
            var id = await PrivateAttributeAsync(Cka.Id);
            WireAttribute[] names = storedKey is null ? [label, id] : [label];
            var required = ofPublicKey.Required.Concat(names).DistinctBy(attribute => attribute.Type);
            var publicTemplate = ofPublicKey.WithDefaults([id, Number(Cka.Class, Cko.PublicKey), .. _typeAndValues]) with { Required = [.. required] };
            Task<ulong?> FindPublicKeyAsync() => FindAsync(Cko.PublicKey, publicTemplate);
            publicKey = await FindPublicKeyAsync();
            if (publicKey is null)
            {
                (publicKey, var isCreated) = await StoreOnceAsync(publicTemplate, template => target.CreateAsync(template.All), FindPublicKeyAsync);
                createdPublicKey = isCreated ? publicKey : null;
            }
        }

        try
        {
            var (handle, isNew) = storedKey is { } found ? (found, false) : await StoreOnceAsync(wanted, ImportAsync, () => FindAsync(wanted));
            return (handle, publicKey, isNew);
        }
        catch when (createdPublicKey is { } orphan)
        {
            // Removes the public key again. An error here must not hide the first one.
            await target.DestroyAsync(orphan).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task<WireAttribute> PrivateAttributeAsync(ulong type) => storedKey is { } stored ? new(type, await target.ReadAsync(stored, type)) : wanted[type];
    }

    /// <summary>Throws if the HSM refuses the key. Imports it as a session key, so that nothing is stored.</summary>
    public async Task ProbeAsync(ImportTemplate wanted)
    {
        var probe = await ImportAsync(wanted with { Required = [Flag(Cka.Token, isOn: false), .. wanted.Required] });
        await target.DestroyAsync(probe);
    }

    /// <summary>Returns notes about other keys in the HSM: copies of the imported key, and keys with its label.</summary>
    public async Task<List<string>> DescribeOthersAsync(ulong stored)
    {
        List<string> notes = [];
        WireAttribute[] ofClass = [Number(Cka.Class, key.Class), Flag(Cka.Token, isOn: true)];

        // Copies are recognized by their public key, which a secret key does not have.
        var isSecretKey = key.PublicKey is null;
        IReadOnlyList<ulong> copies = isSecretKey ? [stored] : await target.FindAsync([.. ofClass, .. _typeAndValues]);
        foreach (var copy in copies.Where(copy => copy != stored))
        {
            var label = await ReadLabelAsync(copy);
            var isExtractable = await target.ReadAsync(copy, Cka.Extractable) is [not 0];
            notes.Add($"the HSM also has this key as {label}{(isExtractable ? ", which is extractable" : "")}");
        }

        var ownLabel = await target.ReadAsync(stored, Cka.Label);
        var withSameLabel = await target.FindAsync([.. ofClass, new(Cka.Label, ownLabel)]);
        if (withSameLabel.Except(copies).Any())
        {
            var kind = isSecretKey ? "secret" : "private";
            notes.Add($"another {kind} key has this label, so programs that search by it can get either. Rename or delete one");
        }

        return notes;
    }

    internal static WireAttribute Number(ulong type, ulong value) => new(type, BitConverter.GetBytes(value));

    private static WireAttribute Flag(ulong type, bool isOn) => new(type, BitConverter.GetBytes(isOn));

    private Task<ulong> ImportAsync(ImportTemplate wanted)
    {
        var keyType = _typeAndValues[0];
        return target.ImportAsync(key, wanted.WithDefaults(Number(Cka.Class, key.Class), keyType).All);
    }

    // Another import may store the same key after this one has searched for it. The HSM then refuses the second copy.
    private async Task<(ulong Handle, bool IsNew)> StoreOnceAsync(ImportTemplate template, Func<ImportTemplate, Task<ulong>> store, Func<Task<ulong?>> find)
    {
        if (!template.IsOfTokenKey)
        {
            return (await store(template), true);
        }

        try
        {
            return (await store(template.WithDefaults(Flag(Cka.SrUnique, isOn: true))), true);
        }
        catch (Exception refused) when (target.ResultOf(refused) is Ckr.AttributeValueInvalid or Ckr.AttributeTypeInvalid)
        {
            // Nothing is found if the secret keys can't be compared, or if an HSM of 0.11.0 has refused the attribute.
            return await find() is { } other ? (other, false) : (await store(template), true);
        }
    }

    // Both keys of a pair need the same id: the one that the user gave, or else that of the public key if it is already stored.
    private async Task<WireAttribute> ChooseIdAsync(ImportTemplate wanted, ImportTemplate? ofPublicKey)
    {
        if (wanted.Required.Concat(ofPublicKey?.Required ?? []).Where(attribute => attribute.Type == Cka.Id).ToArray() is [var given, ..])
        {
            return given;
        }

        var named = ofPublicKey is null
            ? null
            : ofPublicKey with
            {
                Required = [.. ofPublicKey.Required.Append(wanted[Cka.Label]).DistinctBy(attribute => attribute.Type)],
            };
        var stored = named is null ? null : await FindAsync(Cko.PublicKey, named);
        return new(Cka.Id, stored is { } handle ? await target.ReadAsync(handle, Cka.Id) : KeyPairId.Of(key.PublicKey));
    }

    // Returns a stored token key with this public key, or null. It must also have the label and id that are required.
    private async Task<ulong?> FindAsync(ulong keyClass, ImportTemplate wanted)
    {
        if (key.PublicKey is null || !wanted.IsOfTokenKey)
        {
            return null;
        }

        WireAttribute[] sameKey = [Number(Cka.Class, keyClass), wanted[Cka.Token], .. _typeAndValues];
        var copies = await target.FindAsync([.. sameKey, .. wanted.Required.Where(attribute => attribute.Type is Cka.Label or Cka.Id)]);
        if (copies is [])
        {
            return null;
        }

        // All copies must have the required attributes. For example, one extractable copy would allow an export.
        var matching = await target.FindAsync(new ImportTemplate(wanted.Required, sameKey).All);
        var different = copies.Except(matching).ToArray();
        if (different is [])
        {
            return copies[0];
        }

        var label = await ReadLabelAsync(different[0]);
        var kind = keyClass == Cko.PublicKey ? "public" : "private";
        throw new KeyFileException(
            $"the HSM already has this {kind} key with the label {label}, "
                + "but with other attributes. Change them with `cloudhsm-cli key set-attribute`, or delete that key"
        );
    }

    // Returns a stored token key with the same value and all required attributes, or null.
    // It compares MACs, because a check value has only 3 bytes.
    private async Task<ulong?> FindSecretKeyAsync(ImportTemplate wanted)
    {
        if (!wanted.IsOfTokenKey || key.Type is not (Ckk.Aes or Ckk.GenericSecret))
        {
            return null;
        }

        var mechanism = key.Type == Ckk.Aes ? Ckm.AesCmac : Ckm.Sha256Hmac;
        var length = Number(Cka.ValueLen, (ulong)key.Bytes.Length);
        WireAttribute[] sameKind = [Number(Cka.Class, key.Class), wanted[Cka.Token], .. _typeAndValues, length];
        foreach (var stored in await target.FindAsync(new ImportTemplate(wanted.Required, sameKind).All))
        {
            if (await target.TryMacAsync(stored, mechanism) is not { } storedKeyMac)
            {
                continue;
            }

            var newKeyMac = await TryMacWithNewKeyAsync(mechanism);
            if (CryptographicOperations.FixedTimeEquals(storedKeyMac, newKeyMac))
            {
                return stored;
            }
        }

        return null;
    }

    // The HSM computes the new key's MAC with a session key.
    private async Task<byte[]?> TryMacWithNewKeyAsync(ulong mechanism)
    {
        WireAttribute[] sessionKeyFlags = [Flag(Cka.Token, isOn: false), Flag(Cka.Extractable, isOn: false), Flag(Cka.Sign, isOn: true)];
        var probe = await ImportAsync(new ImportTemplate(Required: sessionKeyFlags, Defaults: []));
        var mac = await target.TryMacAsync(probe, mechanism);
        await target.DestroyAsync(probe);
        return mac;
    }

    private async Task<string> ReadLabelAsync(ulong handle) => System.Text.Encoding.UTF8.GetString(await target.ReadAsync(handle, Cka.Label));
}
