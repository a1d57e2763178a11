using Strongroom.HsmHost.RootsOfTrust.External;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store.Heads;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>A root of trust that root.json describes: shares, a TPM, a TPM with a passphrase, an external key, or a passphrase after a change.</summary>
internal sealed class DescribedRootOfTrust(string directory, string hsm, RootFile file) : RootOfTrust
{
    public override RootOfTrustKind Kind => file.Kind;

    public override RootFile Described => file;

    public override string? Banner =>
        file.Tpm switch
        {
            { Pcrs.Count: 0 } => "The root key is bound to no PCR, so any system that boots on this machine can get the TPM's part of it.",
            { EmptyPcrs: [_, ..] empty } =>
                $"This machine measures nothing into PCR {string.Join(", ", empty)}, so any system that boots on it can have the same value there. Choose other PCRs with --pcrs.",
            _ => null,
        };

    public override string? WarningWhenChosen =>
        file.External?.Key.MayBeInDeployment() == true
            ? "If another Strongroom deployment has this HSM's external key, it must start without this one. Two deployments that unseal each other both stay sealed after a power cut, until people enter recovery shares."
            : Banner;

    /// <summary>
    /// Prepares a root of trust for a root key. Checks that the TPM or external key returns the secret that it gets.
    /// The result takes effect only with <see cref="Install"/>.
    /// Finally call <see cref="TpmLeftovers.RemoveUnused"/>, even if the result was not installed.
    /// </summary>
    /// <param name="passphrase">The new passphrase in UTF-8. Empty if the type has none.</param>
    /// <param name="head">The store's newest head, which the TPM's counter protects from now on.</param>
    /// <param name="cancel">Cancels the call before anything is written.</param>
    public static async Task<DescribedRootOfTrust> PrepareAsync(
        string directory,
        string hsm,
        RootKey root,
        RootChoice choice,
        ReadOnlyMemory<byte> passphrase,
        (HeadPosition, HeadHash) head,
        CancellationToken cancel
    )
    {
        if (choice.Set is not null)
        {
            Shamir.LoadLibrary();
        }

        var hashParameters = choice.Kind.HasPassphrase() ? PassphraseRootOfTrust.NewParameters(passphrase).Encoded.ToArray() : null;
        using var passphraseKey = await DerivePassphraseKeyAsync(hashParameters, passphrase, cancel);
        var hasTpmOrExternalKey = choice.Device is not null || choice.External is not null;
        using var secret = hasTpmOrExternalKey ? SecretBuffer.Random(Aead.KeySize) : null;
        using var wrappingKey = CreateWrappingKey(secret, passphraseKey, hsm);
        var shares = choice.Set is null ? null : ShareSlot.Seal(choice.Set, root, hsm);
        try
        {
            var (tpm, counterValue) = choice.Device is null ? default : TpmSlot.Create(directory, choice.Device, choice.Pcrs, secret!, root);
            var external = choice.External is { } key ? new ExternalKeyProgram(choice.Kind, key, directory, hsm).Wrap(secret!) : null;
            var sealedKey = wrappingKey?.Seal(PassphraseRootOfTrust.Item, root.Bytes);
            var format = external is null ? 1 : 2;
            var file = new RootFile(format, choice.Kind.Name(), shares, tpm, hashParameters, sealedKey, Tag: []) { External = external };
            var prepared = new DescribedRootOfTrust(directory, hsm, file.SignedBy(root));
            prepared.FindCounter(root)?.Write(counterValue, head);
            if (external is not null)
            {
                prepared.OpenUnattended()?.Dispose(); // Throws if the external key does not return the secret.
            }
            else if (tpm is not null)
            {
                using var opened = prepared.TryOpenRootKey(passphraseKey) ?? throw new TpmException("the TPM returned another secret than it was given");
            }

            return prepared;
        }
        catch (Exception failed) when (failed is TpmException or StateException)
        {
            _ = TpmLeftovers.RemoveUnused(directory);
            throw;
        }
    }

    /// <summary>Makes this the HSM's root of trust in one step, and overwrites the files of the previous one.</summary>
    public void Install()
    {
        if (RootFile.Find(directory)?.Tpm is { } replaced)
        {
            TpmLeftovers.Record(directory, replaced.Device, replaced.Secret);
            TpmLeftovers.Record(directory, replaced.Device, replaced.Counter);
        }

        var path = Path.Combine(directory, RootFile.Item);
        // Keep the old file open, so that its content can be overwritten after the new one has replaced it.
        using var previous = File.Exists(path) ? File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete) : null;
        StateFile.Write(path, file.Encode());
        if (previous is not null)
        {
            Zeroization.Overwrite(previous, path);
        }

        RemoveEarlierFiles();
    }

    /// <summary>Destroys root.key and root.sealed. They can be left if a change was interrupted.</summary>
    public override void RemoveEarlierFiles() => Zeroization.Shred(directory, FileRootOfTrust.Item, PassphraseRootOfTrust.Item);

    public override RollbackCounter? FindCounter(RootKey root) => file.Tpm is null ? null : new RollbackCounter(directory, file.Tpm, root);

    /// <summary>Opens the root key with the external key. It changes no state, so other processes can call it while the HSM runs.</summary>
    /// <inheritdoc cref="ExternalKeyProgram.Unwrap" path="/param"/>
    public RootKey OpenWithExternalKey(ExternalUse use)
    {
        var (key, wrapped) = file.External!;
        using var secret = new ExternalKeyProgram(Kind, key, directory, hsm).Unwrap(wrapped, use);
        var root = CreateExternalEnvelope()!.TryOpen(secret.Span, hsm)
            ?? throw new ExternalKeyException($"the key {key.ShortName} does not open {RootFile.Item}: the file was changed");
        return VerifyOrDispose(root, checksCounter: false);
    }

    public override RootKey? OpenUnattended()
    {
        if (Kind.HasExternalKey())
        {
            return OpenWithExternalKey(ExternalUse.Unwrap);
        }

        if (Kind == RootOfTrustKind.Tpm2)
        {
            return TryOpenRootKey(passphraseKey: null) ?? throw new TpmException($"the TPM's secret does not open {RootFile.Item}: the file was changed");
        }

        // A person must unseal this HSM. Test the TPM now, so that a refusal throws. Otherwise a TPM fault could stay
        // unnoticed: the unseal command sends a stored passphrase to the HSM only after it has opened the key itself.
        file.Tpm?.Unseal().Dispose();
        return null;
    }

    public override async Task<RootKey?> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        using var passphraseKey = await DerivePassphraseKeyAsync(file.Passphrase, passphrase, cancel);
        return passphraseKey is null ? null : TryOpenRootKey(passphraseKey);
    }

    public override async Task<bool> IsPassphraseAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        using var passphraseKey = await DerivePassphraseKeyAsync(file.Passphrase, passphrase, cancel);
        using var root = passphraseKey is null ? null : TryOpenRootKey(passphraseKey, checksCounter: false);
        return root is not null;
    }

    public override RootKey? OpenWithShares(ReadOnlySpan<byte> combined) =>
        file.Shares?.TryOpen(combined, hsm) is { } root ? VerifyOrDispose(root, checksCounter: false) : null;

    // Returns the encrypted root key for a backup. A backup must open on another machine, so it never needs the TPM.
    public override (string Name, byte[] Data) ExportOpener() =>
        file.Shares is { } shares
            ? (RootOfTrustKind.Shares.Name(), (shares with { External = CreateExternalEnvelope() }).Encode())
            : (Name, [.. file.Passphrase!, .. file.SealedKey!]);

    private static async Task<SecretBuffer?> DerivePassphraseKeyAsync(byte[]? parameters, ReadOnlyMemory<byte> passphrase, CancellationToken cancel) =>
        parameters is null ? null : await PasswordHash.DeriveKeyAsync(passphrase, PasswordParameters.Parse(parameters), Aead.KeySize, cancel);

    // Returns the key that encrypts the root key. Null if the root of trust has only shares.
    // The passphrase is part of this key, and is not the TPM's password. So wrong guesses never lock the TPM, and an
    // attacker who breaks the TPM still needs the passphrase.
    private static RootKey? CreateWrappingKey(SecretBuffer? secret, SecretBuffer? passphraseKey, string hsm)
    {
        if (secret is not null && passphraseKey is not null)
        {
            return new RootKey(Hkdf.DeriveKey(secret.Span, passphraseKey.Span, "tpm2+passphrase"u8, Aead.KeySize), hsm);
        }

        return (secret ?? passphraseKey) is { } onlyPart ? new RootKey(SecretBuffer.CopyOf(onlyPart.Span), hsm) : null;
    }

    private ExternalEnvelope? CreateExternalEnvelope() => file.External is { } slot ? new(Format: 1, slot.Wrapped, file.SealedKey!) : null;

    private RootKey? TryOpenRootKey(SecretBuffer? passphraseKey, bool checksCounter = true)
    {
        using var secret = file.Tpm?.Unseal();
        using var wrapping = CreateWrappingKey(secret, passphraseKey, hsm)!;
        return wrapping.TryOpen(PassphraseRootOfTrust.Item, file.SealedKey) is { } key ? VerifyOrDispose(new RootKey(key, hsm), checksCounter) : null;
    }

    private RootKey VerifyOrDispose(RootKey root, bool checksCounter)
    {
        try
        {
            if (!file.IsSignedBy(root))
            {
                throw new StateException($"{Path.Combine(directory, RootFile.Item)} was changed. Put back a copy of it, or restore a backup");
            }

            if (checksCounter)
            {
                FindCounter(root)?.Check();
            }

            return root;
        }
        catch
        {
            root.Dispose();
            throw;
        }
    }
}
