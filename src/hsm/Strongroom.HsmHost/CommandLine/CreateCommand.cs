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
        var likeRootFile = arguments.Find("--like") is { } other ? FindRootFile(other) : null;
        var rootChoice = ReadChoice(arguments, defaultKind: RootOfTrustKind.File, likeRootFile);
        var path = Path.GetFullPath(arguments["--state"]);
        var store = arguments["--store"];
        var location = store.Contains("://", StringComparison.Ordinal) ? store : Path.GetFullPath(store);
        var hsm = new HsmFile(arguments["--hsm"], arguments["--address"], rootChoice.Kind, location) { Zone = arguments.Find("--zone") ?? "a", Fips = fips };

        // Ask the store even for a new cluster: this throws if etcd is unreachable, before anything is created.
        var isStoreMissing = !arguments.Has("--store-later") && !await new StoreLocation(hsm.Store).ExistsAsync(CancellationToken.None);
        if (isStoreMissing && arguments.Has("--store-exists"))
        {
            throw new StoreException($"There is no cluster at {new StoreLocation(hsm.Store).Name}. Check the cluster's id and the addresses of etcd.");
        }

        var passphrase = rootChoice.Kind.HasPassphrase() ? PassphraseInput.ReadNew(hsm.Hsm, arguments.Has("--passphrase-stdin")) : default;
        using var clearedOnExit = new ClearedBytes(passphrase);

        // Recovery shares are not used until an emergency, so test them now. The first unsealing tests other secrets.
        if (rootChoice.Kind.HasRecoveryShares() && rootChoice.NeedsProofOfShares(likeRootFile, arePresentSharesGiven: false))
        {
            RequireRecoveryShares(rootChoice.Kind, rootChoice.Set!, hsm.Hsm, arguments.Has("--passphrase-stdin"));
        }

        using var state = StateDirectory.Create(path, hsm);
        using var root = await RootOfTrust.CreateAsync(rootChoice, path, hsm.Hsm, passphrase, CancellationToken.None);
        using var identity = CreateIdentity(state, root);
        if (rootChoice.Set is not null)
        {
            await Console.Error.WriteLineAsync($"the root of trust of {hsm.Hsm} is {rootChoice}");
        }

        if (RootOfTrust.Of(rootChoice.Kind, path, hsm.Hsm).WarningWhenChosen is { } banner)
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
        var shareSet = arguments.Find("--share-set") is { } path ? ShareSet.Read(path) : null;
        var externalKey = (arguments.Find("--external-key"), FullPathOf(arguments.Find("--external-key-env")));
        return RootChoice.Of(kind, shareSet, arguments.Find("--tpm"), arguments.Find("--pcrs"), externalKey, existing);
    }

    private static RootOfTrustKind ParseKind(string name) =>
        RootOfTrustKinds.Find(name) ?? throw new UsageException($"{name} is not a root of trust: {RootOfTrustKinds.NamesOf(_ => true)}");

    private static void RequireRecoveryShares(RootOfTrustKind kind, ShareSet set, string hsm, bool fromPipe)
    {
        Console.Error.WriteLine($"Only the recovery shares open {hsm} and its backups if its {kind.UnsealerName()} is lost. So they are checked now.");
        var combined = ShareInput.ReadEnough(set, fromPipe, "to check the recovery shares");
        using var clearedOnExit = new ClearedBytes(combined);
        ShareSlot.RequireWorking(set, combined.Span, hsm);
    }

    // After a failure, this removes the HSM's entries from the TPM. Nobody could do that later: only the HSM's
    // directory lists them, and the caller deletes it.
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

    // Reads the root of trust that --like names: that of another HSM's directory, or the share set of a backup file.
    private static RootFile? FindRootFile(string path)
    {
        if (!File.Exists(path))
        {
            return RootFile.Find(path);
        }

        using var backup = BackupReader.Open(path);
        var sharesKind = RootOfTrustKind.Shares.Name();
        return backup.Header.RootOfTrust == sharesKind
            ? new RootFile(Format: 1, sharesKind, ShareSlot.Decode(backup.Opener), Tpm: null, Passphrase: null, SealedKey: null, Tag: [])
            : null;
    }
}
