using Strongroom.Aws.Clients;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Migration.Seeds;

/// <summary>A checked seed file: the KMS keys, HSM users and HSM keys of a deployment for tests.</summary>
public sealed class Seed
{
    public const string KeepsExisting = "Note: existing keys get only the aliases, tags and policies that the seed names. Nothing is deleted.";

    // The servers may be starting.
    private static readonly KmsRetries Retries = KmsRetries.Transient with { Attempts = 8, FirstPause = TimeSpan.FromMilliseconds(250) };

    private readonly string _path;
    private readonly SeedDocument _document;

    private Seed(string path, SeedDocument document)
    {
        _path = path;
        _document = document;
    }

    /// <summary>Calls the KMS's operation SeedKey as a user.</summary>
    public delegate Task SendKey(User user, string region, JsonObject request);

    public IEnumerable<string> Notes =>
        from key in _document.Keys ?? []
        where key.Id != key.StoredId()
        select $"Note: the id '{key.Id}' is not a UUID in lower case, so most answers call this key {key.StoredId()}.";

    public int KmsKeyCount => _document.Keys?.Length ?? 0;

    public bool HasHsmSection => _document.Hsm is not null;

    /// <exception cref="RefusalException">The file is missing or not valid.</exception>
    public static async Task<Seed> ReadAsync(string path, CancellationToken cancel)
    {
        var text = await Migrations.ReadSeedAsync(path, cancel);
        try
        {
            return new(path, SeedDocument.Parse(text));
        }
        catch (Exception wrong) when (wrong is FormatException or InvalidDataException)
        {
            throw new RefusalException($"{path}: {wrong.Message.TrimEnd('.')}.", remedy: null, wrong);
        }
    }

    /// <summary>Compares the whole file with a running deployment, and then creates the missing entries.</summary>
    /// <param name="adminPassword">The password of the user admin.</param>
    /// <param name="defaultPin">The user:password of the crypto user who gets the keys without an owner.</param>
    public async Task ApplyAsync(
        Layout layout,
        DeployedCluster cluster,
        SendKey send,
        ReadOnlyMemory<byte> adminPassword,
        string defaultPin,
        CancellationToken cancel
    )
    {
        await SeedHsmAsync(checkOnly: true);
        if (KmsKeyCount > 0 || _document.Roles is [_, ..])
        {
            var endpoint = new EndpointFiles(layout);
            var region = (endpoint.Read() ?? throw EndpointFiles.NoEndpointRefusal(layout)).Region;
            await new KmsSeed(_path, _document.Keys ?? [], _document.Roles ?? [], endpoint, send).ApplyAsync(region);
        }

        var keysWithMaterial = (_document.Hsm?.Keys ?? []).Where(key => (key.Material ?? key.PrivateKey) is not null);
        KmsSeeding.RecordSeededHsmKeys(layout, keysWithMaterial.Select(key => key.Label));
        await SeedHsmAsync(checkOnly: false);

        Task SeedHsmAsync(bool checkOnly) =>
            _document.Hsm?.ApplyAsync(_path, () => new ClusterControl(layout).ConnectAsync(cluster, cancel), adminPassword, defaultPin, checkOnly, cancel)
            ?? Task.CompletedTask;
    }

    /// <summary>Seeds an existing deployment, and starts it if necessary.</summary>
    /// <param name="credentials">Returns the HSM's passwords. Called only if the file has the section <c>hsm</c>.</param>
    public async Task ApplyAsync(Layout layout, Func<(byte[] AdminPassword, string Pin)> credentials, CancellationToken cancel)
    {
        var cluster = KmsSeeding.RequireTestCluster(layout);
        using var heldLock = MigrationLock.Take(new KmsFiles(layout).SeedFile, "Another command is seeding this deployment.");
        var (password, pin) = HasHsmSection ? credentials() : ([], "");

        await new Readiness(layout, TimeProvider.System).StartAsync(cancel);
        await ApplyAsync(layout, cluster, SendAsync, password, pin, cancel);

        async Task SendAsync(User user, string region, JsonObject request)
        {
            var files = new EndpointFiles(layout);
            var endpoint = files.Read()!;
            var key = user.Keys[0];
            var authority = endpoint.PlainHttp ? null : files.Authority;
            var access = new KmsAccess(new Uri(endpoint.Url), region, key.Id, key.Secret, SessionToken: null, authority);
            using var kms = new KmsConnection(access, retries: Retries);
            await kms.CallJsonAsync("SeedKey", request, cancel);
        }
    }
}
