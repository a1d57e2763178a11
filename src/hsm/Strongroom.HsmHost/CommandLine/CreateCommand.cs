using System.Globalization;
using Strongroom.Files;
using Strongroom.HsmHost.Backups;
using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.RootsOfTrust.Shares;
using Strongroom.HsmHost.RootsOfTrust.Tpm;
using Strongroom.Store;

namespace Strongroom.HsmHost.CommandLine;

/// <summary>strongroom-hsm create: creates the state directory of a new HSM, with its root of trust and hardware identity.</summary>
internal static class CreateCommand
{
    public static async Task<int> RunAsync(Arguments arguments)
    {
        MemoryLock.IsOptional = arguments.Has("--development") && arguments.Find("--root-of-trust") == RootOfTrustKind.File.Name();
        var fips = ReadFips(arguments);
        fips?.Load();
        SecretArena.Initialize();
        SelfTests.Run();
        var template = arguments.Find("--like") is { } other ? FindRootFile(other) : null;
        var choice = ReadChoice(arguments, default, template);
        var path = Path.GetFullPath(arguments["--state"]);
        var store = arguments["--store"];
        var location = store.Contains("://", StringComparison.Ordinal) ? store : Path.GetFullPath(store);
        var hsm = new HsmFile(arguments["--hsm"], arguments["--address"], choice.Kind, location) { Zone = arguments.Find("--zone") ?? "a", Fips = fips };

        // Check this for a new cluster too, so that nothing is created if etcd can't be reached.
        var isStoreMissing = !arguments.Has("--store-later") && !await new StoreLocation(hsm.Store).ExistsAsync(CancellationToken.None);
        if (isStoreMissing && arguments.Has("--store-exists"))
        {
            throw new StoreException($"There is no cluster at {new StoreLocation(hsm.Store).Name}. Check the cluster's id and the addresses of etcd.");
        }

        var passphrase = choice.Kind.HasPassphrase() ? PassphraseInput.ReadNew(hsm.Hsm, arguments.Has("--passphrase-stdin")) : default;
        using var clearedOnExit = new ClearedBytes(passphrase);

        // Recovery shares are not used until an emergency, so test them now. The first unsealing tests other secrets.
        if (choice.Kind.HasRecoveryShares() && choice.NeedsProofOfShares(template, arePresentSharesGiven: false))
        {
            RequireRecoveryShares(choice.Kind, choice.Set!, hsm.Hsm, arguments.Has("--passphrase-stdin"));
        }

        using var state = StateDirectory.Create(path, hsm);
        using var root = await RootOfTrust.CreateAsync(choice, path, hsm.Hsm, passphrase, CancellationToken.None);
        using var identity = CreateIdentity(state, root);
        if (choice.Set is not null)
        {
            await Console.Error.WriteLineAsync($"the root of trust of {hsm.Hsm} is {choice}");
        }

        if (RootOfTrust.Of(choice.Kind, path, hsm.Hsm).WarningWhenChosen is { } banner)
        {
            await Console.Error.WriteLineAsync(banner);
        }

        return 0;
    }

    /// <param name="defaultKind">The type if --root-of-trust is not given.</param>
    /// <param name="existing">Supplies the other options that are not given.</param>
    public static RootChoice ReadChoice(Arguments arguments, RootOfTrustKind defaultKind, RootFile? existing)
    {
        var kind = arguments.Find("--root-of-trust") is { } name ? ParseKind(name) : defaultKind;
        var set = arguments.Find("--share-set") is { } path ? ShareSet.Read(path) : null;
        var externalKey = (arguments.Find("--external-key"), FullPathOf(arguments.Find("--external-key-env")));
        return RootChoice.Of(kind, set, arguments.Find("--tpm"), arguments.Find("--pcrs"), externalKey, existing);
    }

    private static RootOfTrustKind ParseKind(string name) =>
        RootOfTrustKinds.Find(name) ?? throw new UsageException($"{name} is not a root of trust: {RootOfTrustKinds.NamesOf(_ => true)}");

    private static void RequireRecoveryShares(RootOfTrustKind kind, ShareSet set, string hsm, bool fromPipe)
    {
        Console.Error.WriteLine($"Only the recovery shares open {hsm} and its backups if its {kind.Unsealer()} is lost. So they are checked now.");
        var combined = ShareInput.ReadEnough(set, fromPipe, "to check the recovery shares");
        using var clearedOnExit = new ClearedBytes(combined);
        ShareSlot.RequireWorking(set, combined.Span, hsm);
    }

    // The caller deletes the directory of an unfinished HSM, and with it the only record of the HSM's entries in the TPM.
    private static HardwareIdentity CreateIdentity(StateDirectory state, RootKey root)
    {
        try
        {
            return HardwareIdentity.Create(state, root);
        }
        catch (Exception failed) when (failed is TpmException or StateException)
        {
            _ = RootFile.Find(state.Path)?.Tpm?.TryRemove();
            throw;
        }
    }

    private static FipsSettings? ReadFips(Arguments arguments) =>
        (arguments.Find("--fips-module"), arguments.Find("--fips-config"), arguments.Find("--fips-certificate")) switch
        {
            (null, null, null) => arguments.Find("--fips-like") is { } other ? HsmFile.ReadFrom(other).Fips : null,
            ({ Length: > 0 } module, { Length: > 0 } config, var certificate) => new FipsSettings
            {
                Module = Path.GetFullPath(module),
                Config = Path.GetFullPath(config),
                Certificate = certificate is null ? null : NumberOrZero(certificate), // 0 is refused later.
            },
            _ => throw new StateException("a FIPS provider needs both --fips-module and --fips-config"),
        };

    private static string? FullPathOf(string? file) => string.IsNullOrEmpty(file) ? file : Path.GetFullPath(file);

    private static int NumberOrZero(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    // The path is another HSM's state directory, or a backup. From a backup, only the shares can be taken.
    private static RootFile? FindRootFile(string path)
    {
        if (!File.Exists(path))
        {
            return RootFile.Find(path);
        }

        using var backup = BackupReader.Open(path);
        var shares = RootOfTrustKind.Shares.Name();
        return backup.Header.RootOfTrust == shares
            ? new RootFile(1, shares, ShareSlot.Decode(backup.Opener), Tpm: null, Passphrase: null, SealedKey: null, [])
            : null;
    }
}
