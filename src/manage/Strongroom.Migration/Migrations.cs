using Strongroom.Aws.Clients;
using Strongroom.Files;
using Strongroom.KeyFiles;
using Strongroom.Migration.KmsKeys;
using Strongroom.Migration.LocalKms;
using Strongroom.Migration.Tokens;

namespace Strongroom.Migration;

/// <summary>Opens the source, locks the target, and runs a migration. For PKCS#11 tokens, see <see cref="ModuleMigration"/>.</summary>
public static class Migrations
{
    private const int MaxSeedMiB = 4;

    /// <summary>Imports the private keys and certificates of files into the HSM.</summary>
    /// <param name="askPassphrase">Returns the UTF-8 forms of a file's passphrase. This method clears them.</param>
    public static async Task FromFilesAsync(
        IEnumerable<string> paths,
        FileImportOptions options,
        Func<string, byte[][]> askPassphrase,
        OwnToken strongroom,
        MigrationReport report
    )
    {
        using var contents = new KeyFileReader(askPassphrase, skipped => report.Add(skipped.Kind, skipped.Name, ResultOf(skipped)));
        foreach (var path in paths)
        {
            RequireFile(path);
            contents.Read(path, SavedText.ReadBytes(path, KeyFileReader.MaxFileSize >> 20));
        }

        await strongroom.UseAsync(report, token => new FileMigration(token, options, report).RunAsync(contents));
    }

    /// <summary>Copies the exportable keys of Vault's transit engine into the HSM.</summary>
    /// <param name="variable">Returns the environment variables that name the Vault and the HSM.</param>
    public static async Task FromVaultAsync(string mount, Func<string, string?> variable, MigrationReport report, CancellationToken cancel)
    {
        using var vault = new TransitClient(mount, variable, cancel);
        var strongroom = new OwnToken(variable);
        await strongroom.UseAsync(report, token => new TransitMigration(vault, token, report).RunAsync());
    }

    public static async Task BetweenKmsAsync(
        KmsAccess from,
        KmsAccess to,
        KmsMigrationOptions options,
        MigrationReport report,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        using var heldLock = MigrationLock.Take($"{to.Endpoint} {to.Region}");
        using var source = new MigrationKms(from, time, cancel);
        using var target = new MigrationKms(to, time, cancel);
        await new KmsMigration(source, target, report, options).RunAsync();
    }

    /// <summary>Creates the keys and aliases of a seed file of local-kms in a KMS.</summary>
    public static async Task FromSeedAsync(string path, KmsAccess access, bool loosens, MigrationReport report, TimeProvider time, CancellationToken cancel)
    {
        var text = await ReadSeedAsync(path, cancel);
        using var heldLock = MigrationLock.Take($"{access.Endpoint} {access.Region}");

        // The seed file has these test keys in the clear anyway, so the fastest wrapping is enough.
        using var kms = new MigrationKms(access, time, cancel) { WrappingSpec = "RSA_2048" };
        try
        {
            var seed = YamlTree.Parse(text) as JsonObject ?? [];
            await new SeedMigration(kms, report, loosens).RunAsync(seed);
        }
        catch (FormatException wrong)
        {
            throw new RefusalException($"{path} is not a seed file of local-kms: {wrong.Message}.", remedy: null, wrong);
        }
    }

    private static MoveResult ResultOf(SkippedEntry entry)
    {
        var detail = string.Join(' ', entry.Remedy.Select(ShellWord.Quote).Prepend(entry.Reason));
        return entry.IsUnsupported ? MoveResult.Stays(detail) : MoveResult.Failed(detail);
    }

    /// <exception cref="RefusalException">The file is missing, too long, or not a text.</exception>
    internal static async Task<string> ReadSeedAsync(string path, CancellationToken cancel)
    {
        RequireFile(path);
        try
        {
            return await SavedText.ReadFileAsync(path, MaxSeedMiB, cancel);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new RefusalException(unreadable.Message, remedy: null, unreadable);
        }
    }

    private static void RequireFile(string path)
    {
        if (!File.Exists(path))
        {
            throw new RefusalException($"There is no file {path}.");
        }
    }
}
