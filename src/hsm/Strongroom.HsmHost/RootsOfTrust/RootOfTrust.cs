using Strongroom.Audit.Records;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>The source of the key under which an HSM's state directory is encrypted.</summary>
internal abstract class RootOfTrust
{
    /// <summary>An HSM has one of these files.</summary>
    public static string[] Items => [RootFile.Item, FileRootOfTrust.Item, PassphraseRootOfTrust.Item];

    public abstract RootOfTrustKind Kind { get; }

    /// <summary>The name on the command line, in hsm.json and in `strongroom status`.</summary>
    public string Name => Kind.Name();

    /// <summary>A warning to print at every start. Null if there is none.</summary>
    public virtual string? Banner => null;

    /// <summary>The warning for the person who chooses this root of trust. It is not logged at each start.</summary>
    public virtual string? WarningWhenChosen => Banner;

    /// <summary>The content of root.json. Null if this root of trust has no such file.</summary>
    public virtual RootFile? Described => null;

    /// <summary>Appends this root of trust to the version for the audit event Start. Cuts the version to fit.</summary>
    /// <remarks><c>strongroom evidence create</c> reads it there.</remarks>
    public string AppendToVersion(string version)
    {
        var pcrs = Described?.Tpm is { } tpm ? $", PCRs {tpm.PcrList}" : "";
        var suffix = $"; root of trust {Name}{pcrs}";
        var maxVersionLength = RecordLayout.MaxTextLength - "version ".Length - suffix.Length;
        return version[..Math.Min(version.Length, maxVersionLength)] + suffix;
    }

    /// <param name="configured">The type in hsm.json. It applies only if there is no root.json.</param>
    /// <exception cref="StateException">root.json is missing or damaged.</exception>
    public static RootOfTrust Of(RootOfTrustKind configured, string directory, string hsm) =>
        (RootFile.Find(directory), configured) switch
        {
            ({ } file, _) => new DescribedRootOfTrust(directory, hsm, file),
            (_, RootOfTrustKind.File) => new FileRootOfTrust(directory, hsm),
            (_, RootOfTrustKind.Passphrase) => new PassphraseRootOfTrust(directory, hsm),
            _ => throw new StateException($"{Path.Combine(directory, RootFile.Item)} is missing. Put back a copy of it, or restore a backup"),
        };

    /// <summary>Generates the root key of a new HSM, and stores it under a root of trust.</summary>
    /// <param name="passphrase">The passphrase in UTF-8. Empty if the type has none.</param>
    /// <param name="cancel">Cancels the call before anything is written.</param>
    public static async Task<RootKey> CreateAsync(RootChoice choice, string directory, string hsm, ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        var root = RootKey.Generate(hsm);
        switch (choice.Kind)
        {
            case RootOfTrustKind.File:
                new FileRootOfTrust(directory, hsm).Store(root);
                break;
            case RootOfTrustKind.Passphrase:
                await new PassphraseRootOfTrust(directory, hsm).StoreAsync(root, passphrase, cancel);
                break;
            default:
                var prepared = await DescribedRootOfTrust.PrepareAsync(directory, hsm, root, choice, passphrase, default, cancel);
                prepared.Install();
                _ = TpmLeftovers.RemoveUnused(directory);
                break;
        }

        return root;
    }

    /// <summary>Returns the key if no person is needed. Returns null if a passphrase or shares are needed.</summary>
    /// <exception cref="StateException">The file is missing, damaged, or readable by other users.</exception>
    /// <exception cref="TpmException">The TPM does not release the key.</exception>
    /// <exception cref="External.ExternalKeyException">The external key can't be used.</exception>
    public abstract RootKey? OpenUnattended();

    /// <summary>Returns the key for a passphrase. Returns null if the passphrase is wrong.</summary>
    /// <exception cref="TpmException">The TPM does not release the key.</exception>
    public abstract Task<RootKey?> UnsealAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel);

    /// <summary>Whether a passphrase is right. It changes nothing, so other processes can call it while the HSM runs.</summary>
    /// <exception cref="TpmException">The TPM does not release the key.</exception>
    public virtual async Task<bool> IsPassphraseAsync(ReadOnlyMemory<byte> passphrase, CancellationToken cancel)
    {
        using var root = await UnsealAsync(passphrase, cancel);
        return root is not null;
    }

    /// <summary>Returns the key for the combined shares. Returns null if they are wrong.</summary>
    public virtual RootKey? OpenWithShares(ReadOnlySpan<byte> combined) => null;

    /// <summary>Returns the TPM's counter. Null if there is no TPM.</summary>
    public virtual RollbackCounter? FindCounter(RootKey root) => null;

    /// <summary>Destroys the files of an earlier root of trust. Call it only after this one has opened the HSM.</summary>
    public virtual void RemoveEarlierFiles() { }

    /// <summary>Returns what a backup needs for <see cref="OpenElsewhereAsync"/> on another machine.</summary>
    /// <remarks>The data is useless without the passphrase, the shares or the key file.</remarks>
    public abstract (string Name, byte[] Data) ExportOpener();

    /// <summary>Opens the root of trust of another HSM, to read its backup. Returns null if the secret is wrong.</summary>
    /// <param name="name">The backup's root of trust: "file", "passphrase" or "shares".</param>
    /// <param name="opener">The data from <see cref="ExportOpener"/>.</param>
    /// <param name="secret">The passphrase in UTF-8, the combined shares, or the secret from the external key.</param>
    /// <param name="rootKeyFile">The path of a copy of root.key.</param>
    /// <exception cref="StateException">The opener or the file is damaged.</exception>
    public static async Task<RootKey?> OpenElsewhereAsync(
        string name,
        byte[] opener,
        string hsm,
        ReadOnlyMemory<byte> secret,
        string rootKeyFile,
        CancellationToken cancel
    ) =>
        RootOfTrustKinds.Find(name) switch
        {
            RootOfTrustKind.File => FileRootOfTrust.Open(rootKeyFile, hsm),
            RootOfTrustKind.Passphrase => await PassphraseRootOfTrust.OpenAsync(opener, hsm, secret, cancel),
            RootOfTrustKind.Shares => OpenSlot(ShareSlot.Decode(opener), secret.Span, hsm),
            _ => throw new StateException($"a root of trust '{name}' is not known to this program"),
        };

    // The secret is either the combined shares or the secret from the external key, so both are tried.
    private static RootKey? OpenSlot(ShareSlot slot, ReadOnlySpan<byte> secret, string hsm) => slot.TryOpen(secret, hsm) ?? slot.External?.TryOpen(secret, hsm);
}
