using System.Text;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// Finds and creates a user's keys by their labels. A label is not enough to identify a key: HSMs accept any number of keys with the same
/// label, every crypto user sees all public keys, and any owner can share a key with the user.
/// </summary>
internal sealed class LabelledKeys(StandingLogin login)
{
    private const int Attempts = 6,
        MinPause = 10,
        MaxPause = 250;

    /// <summary>Returns the only key with a type and label.</summary>
    /// <exception cref="KeyNotFoundException">There is none.</exception>
    /// <exception cref="CryptographicException">There are several.</exception>
    public async Task<ulong> FindAsync(string label, ulong objectClass, ulong type, CancellationToken cancel)
    {
        try
        {
            return await login
                .FindOneAsync(Template(label, objectClass, type), $"{NameOf(objectClass)} keys of this type with the label {label}", cancel)
                .ConfigureAwait(false)
                ?? throw new KeyNotFoundException($"The user has no {NameOf(objectClass)} key of this type with the label {label}.");
        }
        catch (HsmRefusedException several) when (several.Rv == Ckr.TemplateInconsistent)
        {
            throw new CryptographicException(several.Cause, several);
        }
    }

    /// <summary>Creates a key, and makes sure that it is the user's only one with this type and label.</summary>
    /// <param name="label">The key's label.</param>
    /// <param name="objectClass">The key's object class. For a key pair, that of the private key.</param>
    /// <param name="type">The key's type.</param>
    /// <param name="uses">The attributes that permit the key's uses.</param>
    /// <param name="create">Creates the key with the given attributes, which permit no use yet. Returns the key's handle. For a key pair,
    /// returns the private key's handle and then the public key's.</param>
    /// <exception cref="CryptographicException">The user already has such a key.</exception>
    public async Task<ulong> CreateAsync(
        string label,
        ulong objectClass,
        ulong type,
        ulong[] uses,
        Func<HsmSession, WireAttribute[], Task<ulong[]>> create,
        CancellationToken cancel
    )
    {
        var template = Template(label, objectClass, type);
        for (var attempt = 0; attempt < Attempts && (await login.FindOwnAsync(template, cancel).ConfigureAwait(false)).Count == 0; attempt++)
        {
            // Another program may create a key with the same label at the same time. Each program looks for other keys after it has created
            // its own, so at most one of them finds only its own key and permits its use. The others delete their keys, which nobody can
            // have used yet, and look again.
            var made = await login.AskAsync(session => create(session, Permitting(uses, false)), cancel).ConfigureAwait(false);
            if ((await login.FindOwnAsync(template, cancel).ConfigureAwait(false)).Count == 1)
            {
                await DoAsync(session => session.SetAttributesAsync(made[0], Permitting(uses, true), cancel), cancel).ConfigureAwait(false);
                return made[0];
            }

            foreach (var handle in made)
            {
                await DoAsync(session => session.DestroyObjectAsync(handle, cancel), cancel).ConfigureAwait(false);
            }

            await Task.Delay(RandomNumberGenerator.GetInt32(MinPause, MaxPause), cancel).ConfigureAwait(false);
        }

        throw new CryptographicException(
            $"The user already has a {NameOf(objectClass)} key of this type with the label {label}. Choose another label, or delete that key first."
        );
    }

    private Task<bool> DoAsync(Func<HsmSession, Task> act, CancellationToken cancel) =>
        login.AskAsync(
            async session =>
            {
                await act(session).ConfigureAwait(false);
                return true;
            },
            cancel
        );

    private static WireAttribute[] Template(string label, ulong objectClass, ulong type) =>
        [new(Cka.Class, BitConverter.GetBytes(objectClass)), new(Cka.KeyType, BitConverter.GetBytes(type)), new(Cka.Label, Encoding.UTF8.GetBytes(label))];

    private static WireAttribute[] Permitting(ulong[] uses, bool value) => [.. uses.Select(use => new WireAttribute(use, new[] { value ? (byte)1 : (byte)0 }))];

    private static string NameOf(ulong objectClass) => objectClass == Cko.PrivateKey ? "private" : "secret";
}
