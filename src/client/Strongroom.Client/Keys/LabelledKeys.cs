using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// Finds, creates and deletes a user's keys by their labels. A label is not enough to identify a key: HSMs accept any number of keys with the
/// same label, every crypto user sees all public keys, and any owner can share a key with the user.
/// </summary>
internal sealed class LabelledKeys(StandingLogin login, KeyCertificates certificates)
{
    // Further attempts are needed if another program creates or deletes the key meanwhile.
    private const int Attempts = 20;

    private readonly KeyCreation _creation = new(login);

    /// <summary>Returns the only key with a name. The user's own key is preferred.</summary>
    public async Task<ulong> FindAsync(KeyName name, CancellationToken cancel)
    {
        try
        {
            return await login.FindOneAsync(name.SearchTemplate, $"{name.Adjective} keys of this type with the label {name.Label}", cancel).InContext()
                ?? throw KeyNotFound(name);
        }
        catch (HsmRefusedException several) when (several.Rv == Ckr.TemplateInconsistent)
        {
            throw new CryptographicException(several.Cause, several);
        }
    }

    /// <summary>Returns all keys with a name. The key with the handle comes first, even if it has another label now.</summary>
    public async Task<ulong[]> FindAllAsync(ulong? handle, KeyName name, CancellationToken cancel)
    {
        var withLabel = await login.FindAsync(name.SearchTemplate, cancel).InContext();
        if (handle is not { } wanted)
        {
            return [.. withLabel];
        }

        var exists = withLabel.Contains(wanted) || await login.TryReadAsync(wanted, [Cka.KeyType], cancel).InContext() is not null;
        return exists ? [wanted, .. withLabel.Where(other => other != wanted)] : [.. withLabel];
    }

    // Throws if the label is in use. The search only avoids generating a needless key: the HSM checks the label again.
    public async Task<ulong> CreateAsync(KeyTemplate template, CancellationToken cancel)
    {
        var existing = await login.FindOwnAsync(template.Name.SearchTemplate, cancel).InContext();
        if (existing.Count == 0 && await _creation.TryCreateAsync(template, cancel).InContext() is { } created)
        {
            return created;
        }

        throw new CryptographicException(
            $"The user already has a {template.Name.Adjective} key of this type with the label {template.Name.Label}. Choose another label, or delete that key first."
        );
    }

    /// <summary>Returns the user's own key, or creates it. A shared key is ignored: anybody could plant one.</summary>
    public async Task<ulong> GetOrCreateAsync(KeyTemplate template, CancellationToken cancel)
    {
        RequireLabel(template.Name.Label);
        for (var attempt = 1; ; attempt++)
        {
            var ownKeys = await login.FindOwnAsync(template.Name.SearchTemplate, cancel).InContext();
            if (ownKeys is [var only] && await PermitsAnyAsync(only, template.Uses, cancel).InContext())
            {
                return only;
            }

            if (ownKeys is [] && await _creation.TryCreateAsync(template, cancel).InContext() is { } created)
            {
                return created;
            }

            if (ownKeys is not [] || attempt == Attempts)
            {
                throw ownKeys.Count > 1
                    ? TooManyKeys(template.Name, ownKeys.Count)
                    : new CryptographicException($"The user's key with the label {template.Name.Label} does not permit this use. Choose another label.");
            }
        }
    }

    public async Task<IReadOnlyList<HsmKeyDescription>> ListAsync(CancellationToken cancel)
    {
        var keys = new List<HsmKeyDescription>();
        foreach (var objectClass in (ulong[])[Cko.PrivateKey, Cko.SecretKey])
        {
            foreach (var handle in await login.FindAsync([KeyTemplate.Number(Cka.Class, objectClass)], cancel).InContext())
            {
                if (await login.TryReadAsync(handle, [Cka.Label, Cka.KeyType], cancel).InContext() is [var label, var type])
                {
                    keys.Add(new(Encoding.UTF8.GetString(label), KeyName.KindOf(BitConverter.ToUInt64(type))));
                }
            }
        }

        return keys;
    }

    /// <summary>Deletes a key with its certificates and public keys. Returns true or throws.</summary>
    public async Task<bool> DeleteOneAsync(KeyName name, CancellationToken cancel)
    {
        RequireLabel(name.Label);
        var ownKeys = await login.FindOwnAsync(name.SearchTemplate, cancel).InContext();
        if (ownKeys is not [var handle])
        {
            throw ownKeys is [] ? KeyNotFound(name) : TooManyKeys(name, ownKeys.Count);
        }

        var publicKey = await TryReadPublicKeyAsync(handle, cancel).InContext() ?? throw KeyNotFound(name);
        List<ulong> relatedObjects = [];
        if (name.Class == Cko.PrivateKey)
        {
            relatedObjects.AddRange(await certificates.FindOwnAsync(name.Label, publicKey, cancel).InContext());
            foreach (var candidate in await login.FindOwnAsync(name.SearchTemplateFor(Cko.PublicKey), cancel).InContext())
            {
                if (await TryReadPublicKeyAsync(candidate, cancel).InContext() is { } candidateKey && candidateKey.SequenceEqual(publicKey))
                {
                    relatedObjects.Add(candidate);
                }
            }
        }

        await DestroyAsync(handle, relatedObjects, cancel).InContext();
        return true;
    }

    /// <summary>Deletes the user's own keys with this label, and their certificates. Returns true or throws.</summary>
    public async Task<bool> DeleteAllAsync(string label, CancellationToken cancel)
    {
        RequireLabel(label);
        var isFound = false;
        foreach (var objectClass in (ulong[])[Cko.PrivateKey, Cko.SecretKey, Cko.PublicKey])
        {
            WireAttribute[] search = [KeyTemplate.Number(Cka.Class, objectClass), KeyTemplate.Label(label)];
            foreach (var handle in await login.FindOwnAsync(search, cancel).InContext())
            {
                ulong[] certificatesOfKey = [];
                if (objectClass == Cko.PrivateKey && await TryReadPublicKeyAsync(handle, cancel).InContext() is { } publicKey)
                {
                    certificatesOfKey = await certificates.FindOwnAsync(label, publicKey, cancel).InContext();
                }

                await DestroyAsync(handle, certificatesOfKey, cancel).InContext();
                isFound = true;
            }
        }

        return isFound ? true : throw new KeyNotFoundException($"The user has no key with the label {label}.");
    }

    private async Task<byte[]?> TryReadPublicKeyAsync(ulong key, CancellationToken cancel) =>
        (await login.TryReadAsync(key, [Cka.PublicKeyInfo], cancel).InContext())?[0];

    // Whether one of the key's usage attributes, such as CKA_SIGN, is true. False if the key has just been deleted.
    private async Task<bool> PermitsAnyAsync(ulong key, ulong[] uses, CancellationToken cancel) =>
        await login.TryReadAsync(key, uses, cancel).InContext() is { } flags && flags.Any(flag => flag is [not 0]);

    // Deletes the key before its public key and certificates, so that these stay if the HSM refuses.
    private async Task DestroyAsync(ulong key, IEnumerable<ulong> relatedObjects, CancellationToken cancel)
    {
        await login.DestroyAsync(key, cancel).InContext();
        foreach (var related in relatedObjects)
        {
            await login.DestroyAsync(related, CancellationToken.None).InContext();
        }
    }

    // An empty label usually comes from a missing setting, and would match all keys without a label.
    private static void RequireLabel(string label) => ArgumentException.ThrowIfNullOrEmpty(label);

    private static KeyNotFoundException KeyNotFound(KeyName name) => new($"The user has no {name.Adjective} key of this type with the label {name.Label}.");

    private static CryptographicException TooManyKeys(KeyName name, int count) =>
        new($"The user has {count} {name.Adjective} keys of this type with the label {name.Label}. Change the label of all but one of them.");
}
