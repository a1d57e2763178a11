using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Kms.Seeds;

namespace Strongroom.Migration.Seeds;

/// <summary>A checked seed file: the KMS keys, HSM users and HSM keys of a deployment for tests.</summary>
public sealed class Seed
{
    private readonly string _path;
    private readonly SeedDocument _document;

    private Seed(string path, SeedDocument document) => (_path, _document) = (path, document);

    public int KmsKeyCount => _document.Keys?.Length ?? 0;

    public bool HasHsmSection => _document.Hsm is not null;

    /// <exception cref="RefusalException">The file is missing or not valid.</exception>
    public static async Task<Seed> ReadAsync(string path, CancellationToken cancel)
    {
        Migrations.RequireFile(path, Migrations.MaxSeedSize, "a seed file");
        try
        {
            return new(path, SeedDocument.Parse(await SavedText.ReadFileAsync(path, cancel)));
        }
        catch (Exception wrong) when (wrong is FormatException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new RefusalException($"{path}: {wrong.Message.TrimEnd('.')}.", null, wrong);
        }
    }

    /// <summary>Passes the keys to the KMS, which need not run yet, and creates their accounts. The deployment must have an endpoint.</summary>
    public void Place(Layout layout)
    {
        if (KmsKeyCount > 0)
        {
            KmsSeeding.Place(layout, new SeedFile(_document.Keys!));
        }
    }

    /// <summary>Waits until the KMS has the keys from <see cref="Place"/>.</summary>
    public Task WaitAsync(Layout layout, CancellationToken cancel) => KmsKeyCount > 0 ? KmsSeeding.WaitAsync(layout, _path, cancel) : Task.CompletedTask;

    /// <summary>Creates the missing users and keys of the section <c>hsm</c>.</summary>
    /// <param name="adminPassword">The password of the user admin.</param>
    /// <param name="defaultPin">The user:password of the crypto user who gets the keys without an owner.</param>
    public Task ApplyToClusterAsync(Layout layout, DeployedCluster cluster, ReadOnlyMemory<byte> adminPassword, string defaultPin, CancellationToken cancel) =>
        _document.Hsm?.ApplyAsync(_path, () => new ClusterControl(layout).ConnectAsync(cluster, cancel), adminPassword, defaultPin, cancel)
        ?? Task.CompletedTask;

    /// <summary>Seeds an existing deployment, and starts it if necessary.</summary>
    /// <param name="credentials">Returns the secrets for <see cref="ApplyToClusterAsync"/>. Called only if the file has the section <c>hsm</c>.</param>
    public async Task ApplyAsync(Layout layout, Func<(byte[] AdminPassword, string Pin)> credentials, CancellationToken cancel)
    {
        var cluster = KmsSeeding.RequireTestCluster(layout);
        using var alone = MigrationLock.Take(new KmsFiles(layout).SeedFile, "Another command is seeding this deployment.");
        var (password, pin) = HasHsmSection ? credentials() : ([], "");
        Place(layout);
        await new SupervisorControl(layout, TimeProvider.System).StartAsync(cancel);
        await WaitAsync(layout, cancel);
        await ApplyToClusterAsync(layout, cluster, password, pin, cancel);
    }
}
