using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Faults;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.BackgroundWork;

/// <summary>Months after a key is deleted, not even a copy of all the KMS's data from that time can decrypt it.</summary>
[SystemTest(Needs.Processes)]
public sealed class EpochTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();
    private readonly TestFolder _folder = new();

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task No_copy_of_the_records_reveals_a_deleted_key_after_the_retention_period()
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

        var (deleted, kept, signer) = (await _world.KeyAsync(), await _world.KeyAsync(), await _world.KeyAsync("RSA_2048", "SIGN_VERIFY"));
        var (lost, found) = (await EncryptAsync(deleted), await EncryptAsync(kept));
        Assert.Equal("OK", (await _world.CallAsync("RotateKeyOnDemand", new JsonObject { ["KeyId"] = kept })).Result);
        var records = Path.Combine(_world.Folder, "kms", "records");
        await _world.RestartAsync(() => Copy(records, _folder.File("copy")));

        // The first round after a start could announce this deletion a second time, after the clocks have moved.
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = deleted, ["PendingWindowInDays"] = 7 })).Result);

        // Deleting the key starts a new epoch, and the KMS has its other keys sealed again.
        await PassAsync(9);
        await WaitForAsync(epochs => epochs is [{ Epoch: 1 }, { Epoch: 2, Begun: > 0 }]);
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
        await WaitForAsync(epochs => epochs[0].WaitsFor.Length == 0);

        await PassAsync(45);
        await WaitForAsync(epochs => epochs[0].Epoch > 1);
        Assert.Equal("OK", await DecryptAsync(found));
        Assert.Equal(
            "OK",
            (
                await _world.CallAsync(
                    "Sign",
                    new JsonObject
                    {
                        ["KeyId"] = signer,
                        ["Message"] = "aGVsbG8=",
                        ["SigningAlgorithm"] = "RSASSA_PSS_SHA_256",
                    }
                )
            ).Result
        );

        Assert.Equal(0ul, await CountUnusableInBackupAsync("good"));

        // The old records, restored with their anchor, still contain the key, but nothing can decrypt it.
        await _world.RestartAsync(() =>
        {
            Directory.Delete(records, recursive: true);
            Directory.Move(_folder.File("copy"), records);
        });
        Assert.Equal(
            "Enabled",
            (await _world.CallAsync("DescribeKey", new JsonObject { ["KeyId"] = deleted })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>()
        );
        Assert.Equal("KMSInternalException", await DecryptAsync(lost));

        // The KMS names these keys, and reports that its records need the old epoch.
        var check = new KeyCheck(Path.Combine(_world.Folder, "kms"));
        check.Ask();
        await Waiting.UntilAsync(() => !check.IsRequested);
        Assert.Equal(((string[])[deleted, kept, signer]).Select(key => _world.Arn(key)).Order(), check.Unusable.Select(line => line.Split(": ")[0]).Order());
        Assert.NotNull(_world.Kms.TroubleOfKeys);
        Assert.Equal("kms-test", (await EpochsAsync())[0].WaitsFor);

        // Such keys don't prevent a backup. Keys that are scheduled for deletion do not count.
        Assert.Equal(3ul, await CountUnusableInBackupAsync("three"));
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = signer })).Result);
        Assert.Equal(2ul, await CountUnusableInBackupAsync("two"));

        async Task<ulong> CountUnusableInBackupAsync(string name)
        {
            await using var control = new ControlClient(Path.Combine(_world.Hsm.State, "control.sock"));
            var made = await control.BackupAsync(_folder.File(name), Path.Combine(records, "kms.db"), [], TestContext.Current.CancellationToken);
            Assert.True(made.KmsRecords > 0 && File.Exists(_folder.File(name)));
            return (await control.DescribeAsync(TestContext.Current.CancellationToken))
                .Counters.Single(counter => counter.Name == "strongroom_backup_unusable_keys")
                .Value;
        }
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.EnumerateFiles(from))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }
    }

    private async Task PassAsync(int days)
    {
        // The file is replaced atomically, because the HSM reads it whenever it reads its clock.
        await File.WriteAllTextAsync(_folder.File("next"), (days * 86400).ToString(CultureInfo.InvariantCulture));
        File.Move(_folder.File("next"), _folder.File("ahead"), overwrite: true);
        _world.PassUntil(TimeSpan.FromDays(days));
    }

    private async Task<string> EncryptAsync(string key) =>
        (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGVsbG8=" })).Ok["CiphertextBlob"]!.GetValue<string>();

    private async Task<string> DecryptAsync(string ciphertext) =>
        (await _world.CallAsync("Decrypt", new JsonObject { ["CiphertextBlob"] = ciphertext })).Result;

    private async Task<IReadOnlyList<WireTokenEpoch>> EpochsAsync()
    {
        await using var admin = new HsmClient(_world.Hsm.Options);
        await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray());
        return await admin.ListTokenEpochsAsync();
    }

    private Task WaitForAsync(Func<IReadOnlyList<WireTokenEpoch>, bool> reached) => Waiting.UntilAsync(async () => reached(await EpochsAsync()));
}
