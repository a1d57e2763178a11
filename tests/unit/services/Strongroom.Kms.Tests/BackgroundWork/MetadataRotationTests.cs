using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Crypto;
using Strongroom.Faults;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Kms.Tests.Records;
using Strongroom.Store;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.BackgroundWork;

/// <summary>Servers that share their records replace their identities and the metadata key.</summary>
[SystemTest(Needs.Processes)]
public sealed class MetadataRotationTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();
    private readonly TestFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Shared => Directory.CreateDirectory(_folder.File("shared")).FullName;

    private string Database => Path.Combine(Shared, "kms.db");

    public async ValueTask InitializeAsync()
    {
        await _world.InitializeAsync();

        // The world's own server has other records, and a cluster has only one KMS.
        await using var admin = await AdminAsync();
        await admin.WithdrawKmsServerAsync("kms-test", Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Rotation_fails_no_call_and_a_stopped_server_follows()
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");
        await using var stopped = await StartAsync("stopped");
        await stopped.StopAsync();
        var decrypt = await EncryptAsync(first);
        await Task.WhenAll(Enumerable.Range(0, 140).Select(_ => first.CallAsync(first.Admin, "CreateKey", [])));
        await using var replaced = new KeyFleet(new HsmClient(first.Options));

        var rotating = first.RotateAsync(Cancel);
        await Task.WhenAll(
            ((SharedServer[])[first, second]).Select(async server =>
            {
                do
                {
                    Assert.Equal("OK", (await server.CallAsync(server.Admin, "CreateKey", [])).Result);
                } while (!rotating.IsCompleted);
            })
        );
        await rotating;

        Assert.Equal(new RotationProgress(2, 0), first.Kms.Rotation);
        Assert.Equal([2UL], await StoredEpochsAsync());
        Assert.False(await replaced.IsEnrolledAsync(Cancel));
        stopped.Start();
        await Waiting.UntilAsync(() => stopped.Kms.Status.IsServing);
        foreach (var server in (SharedServer[])[first, second, stopped])
        {
            Assert.Equal("OK", (await server.CallAsync(first.Admin, "Decrypt", decrypt)).Result);
        }
    }

    [Fact]
    public async Task Key_of_a_withdrawn_server_changes_records_only_until_the_rotation()
    {
        await using var first = await StartAsync("first");
        await using var stopped = await StartAsync("stopped");
        await using var withdrawn = await StartAsync("withdrawn");
        await using var fleet = new KeyFleet(new HsmClient(withdrawn.Options));
        using var known = new MetadataKeys(fleet, withdrawn.Options.ClusterId!, (await fleet.GetMetadataKeyAsync(Cancel))!, Cancel);
        var decrypt = await EncryptAsync(first);
        await Task.WhenAll(first.StopAsync(), stopped.StopAsync(), withdrawn.StopAsync());
        await withdrawn.WithdrawAsync();
        await ChangeAsync();
        OlderRecordsTests.CopyDatabase(Shared, _folder.File("older"));

        // The withdrawal has ordered the rotation.
        first.Start();
        await Waiting.UntilAsync(() => first.Kms.Rotation == new RotationProgress(2, 0));
        await Assert.ThrowsAnyAsync<StoreException>(ChangeAsync);

        // These records continue all that the stopped server has seen. Only the HSMs know that their key was replaced.
        await first.StopAsync();
        OlderRecordsTests.CopyDatabase(_folder.File("older"), Shared);
        await ChangeAsync();
        foreach (var server in (SharedServer[])[first, stopped])
        {
            server.Start();
            await Waiting.UntilAsync(() => server.Kms.Status.Text.Contains("metadata key 1 was replaced", StringComparison.Ordinal));
        }

        var older = new OlderRecords(first.Folder);
        await using var control = new ControlClient(Path.Combine(_world.Hsm.State, "control.sock"));
        older.Approve(
            (await control.ApproveRepairAsync(OlderRecords.StatementOf(older.Found!), [new("admin", "adminpassword"u8.ToArray(), null)], Cancel)).Span
        );
        await Waiting.UntilAsync(async () => (await stopped.CallAsync(first.Admin, "Decrypt", decrypt)).Result == "OK");

        // Writes the records without asking the HSMs for permission.
        async Task ChangeAsync()
        {
            using var anchorKey = SecretBuffer.CopyOf(new byte[32]);
            var place = new SharedRecords(new SqliteStoreKind(), Database);
            await using var records = await new RecordOpening(
                _folder.File("own/records"),
                place,
                known.Keys,
                0,
                anchorKey,
                null,
                TimeProvider.System
            ).OpenAsync(Cancel);
            await records.ChangeAsync(
                set =>
                {
                    set.Put(set.State.Keys.Single().Record with { Description = "changed" });
                    return true;
                },
                Cancel
            );
        }
    }

    [Fact]
    public async Task Schedule_rotates_and_a_copy_under_a_destroyed_key_is_refused()
    {
        await PassAsync(0);
        _world.Hsm.Program = HostProgram.Build(
            _folder.File("host"),
            "machine.c",
            ("CLOCK_AHEAD", _folder.File("ahead")),
            ("BOOT_ID", "/proc/sys/kernel/random/boot_id"),
            ("TIME_PASSES", "yes")
        );
        await _world.Hsm.RestartAsync();
        await using var server = await StartAsync("only");
        var decrypt = await EncryptAsync(server);
        await server.RotateAsync(Cancel);
        await RestartAsync(() => OlderRecordsTests.CopyDatabase(Shared, _folder.File("older")));
        var anchor = Path.Combine(server.Folder, "records", "anchor");
        byte[] olderAnchor = [];
        await RestartAsync(() => olderAnchor = File.ReadAllBytes(anchor));
        await using (var admin = await AdminAsync())
        {
            await admin.CallAsync<ScheduleKmsRotationRequest, ScheduleKmsRotationReply>(new(7), Cancel);
        }

        foreach (var days in (int[])[8, 40])
        {
            await using var replaced = new KeyFleet(new HsmClient(server.Options));
            await PassAsync(days);
            await server.Kms.DoDueAsync(Cancel);
            await server.Kms.DoDueAsync(Cancel);
            Assert.False(await replaced.IsEnrolledAsync(Cancel));
        }

        // With an older anchor, the server checks the history. It has the key of the first heads, but not of those that follow.
        await RestartAsync(() => File.WriteAllBytes(anchor, olderAnchor));
        await Waiting.UntilAsync(() => server.Kms.Status.IsServing);
        Assert.Equal("OK", (await server.CallAsync(server.Admin, "Decrypt", decrypt)).Result);
        await RestartAsync(() => OlderRecordsTests.CopyDatabase(_folder.File("older"), Shared));
        await Waiting.UntilAsync(() => server.Kms is { Obstacle: KmsObstacle.KeyMissing, Status.Text: KmsServer.KeyMissing });
        Assert.Equal([2UL], await StoredEpochsAsync());

        async Task RestartAsync(Action meanwhile)
        {
            await server.StopAsync();
            meanwhile();
            server.Start();
        }
    }

    private static async Task<JsonObject> EncryptAsync(SharedServer server)
    {
        var key = (await server.CallAsync(server.Admin, "CreateKey", [])).Ok["KeyMetadata"]!["KeyId"]!.DeepClone();
        var encrypted = await server.CallAsync(server.Admin, "Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" });
        return new() { ["CiphertextBlob"] = encrypted.Ok["CiphertextBlob"]!.DeepClone() };
    }

    private async Task<SharedServer> StartAsync(string name)
    {
        var server = await SharedServer.StartAsync(_world, name, new SqliteStoreKind(), Database);
        await Waiting.UntilAsync(() => server.IsImported);
        return server;
    }

    private async Task<HsmClient> AdminAsync()
    {
        var admin = new HsmClient(_world.Hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
        return admin;
    }

    // The file is replaced atomically, because the HSM reads it whenever it reads its clock.
    private async Task PassAsync(int days)
    {
        await File.WriteAllTextAsync(_folder.File("next"), (days * 86400).ToString(CultureInfo.InvariantCulture), Cancel);
        File.Move(_folder.File("next"), _folder.File("ahead"), overwrite: true);
    }

    private async Task<HashSet<ulong>> StoredEpochsAsync()
    {
        var epochs = new HashSet<ulong>();
        await using var store = await SqliteStore.OpenAsync(Database, new(), Cancel);
        await StoreCopy.ReadAsync(store, page => Task.Run(() => epochs.UnionWith(page.Select(record => Sealer.EpochOf(record.Value))), Cancel), Cancel);
        return epochs;
    }
}
