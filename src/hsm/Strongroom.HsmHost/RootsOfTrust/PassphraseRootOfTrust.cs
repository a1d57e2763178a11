namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>
/// A root of trust that needs a passphrase. A person enters it at every start, directly into the HSM process. The state directory is
/// encrypted under a random key. root.sealed contains this key, encrypted under a key that is derived from the passphrase (scrypt with 128
/// MiB, RFC 7914; with a FIPS provider PBKDF2).
/// </summary>
internal sealed class PassphraseRootOfTrust(string directory, string hsm) : RootOfTrust
{
    /// <summary>In bytes. A minimum is needed, because a thief of the directory can guess offline.</summary>
    public const int MinPassphraseLength = 12;

    public const string Item = "root.sealed";
    private readonly string _path = Path.Combine(directory, Item);

    public override RootOfTrustKind Kind => RootOfTrustKind.Passphrase;

    /// <summary>Checks a new passphrase, and returns new parameters for it.</summary>
    /// <exception cref="StateException">The passphrase is too short.</exception>
    public static PasswordParameters NewParameters(ReadOnlyMemory<byte> passphrase) =>
        passphrase.Length >= MinPassphraseLength
            ? PasswordParameters.Draw(PasswordCost.RootOfTrust, fips: SelfTests.FipsProvider)
            : throw new StateException(
                $"the passphrase has {passphrase.Length} bytes; at least {MinPassphraseLength} are needed, because a thief of the directory can guess without limit"
            );

    public async Task StoreAsync(RootKey root, ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        var parameters = NewParameters(passphrase);
        using var wrapping = new RootKey(await PasswordHash.DeriveKeyAsync(passphrase, parameters, Aead.KeySize, cancel), hsm);
        StateFile.Write(_path, [.. parameters.Encoded, .. wrapping.Seal(Item, root.Bytes)]);
    }

    public override RootKey? OpenUnattended()
    {
        _ = Load(); // Reports a missing or damaged file before anybody types a passphrase.
        return null;
    }

    public override Task<RootKey?> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel) => OpenAsync(Load(), hsm, passphrase, cancel);

    public override (string Name, byte[] Data) ExportOpener() => (Name, Load());

    /// <summary>Opens the content of root.sealed. Returns null if the passphrase is wrong.</summary>
    public static async Task<RootKey?> OpenAsync(byte[] content, string hsm, ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        if (content.Length <= PasswordParameters.Size)
        {
            throw new StateException($"the content under the passphrase is truncated: {content.Length} bytes");
        }

        var parameters = PasswordParameters.Parse(content.AsSpan(0, PasswordParameters.Size));
        using var wrapping = new RootKey(await PasswordHash.DeriveKeyAsync(passphrase, parameters, Aead.KeySize, cancel), hsm);
        return wrapping.TryOpen(Item, content.AsSpan(PasswordParameters.Size)) is { } key ? new RootKey(key, hsm) : null;
    }

    private byte[] Load()
    {
        try
        {
            var content = File.ReadAllBytes(_path);
            if (content.Length <= PasswordParameters.Size)
            {
                throw new StateException($"{_path} is cut short: {content.Length} bytes");
            }

            _ = PasswordParameters.Parse(content.AsSpan(0, PasswordParameters.Size)); // Throws if they were changed.
            return content;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{_path}: {e.Message}", e);
        }
        catch (CryptoException changed)
        {
            throw new StateException($"{_path} was changed: {changed.Message}", changed);
        }
    }
}
