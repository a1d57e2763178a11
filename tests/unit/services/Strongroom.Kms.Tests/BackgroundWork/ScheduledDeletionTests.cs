using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Crypto;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Kms.Tests.BackgroundWork;

/// <summary>The KMS's records and its HSMs stay consistent about a key's deletion.</summary>
[SystemTest(Needs.Processes)]
public sealed class ScheduledDeletionTests : IAsyncLifetime
{
    // A restart of the shared KMS would break the calls of other tests.
    private readonly KmsWorld _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Records_and_HSMs_are_reconciled_after_any_lost_message()
    {
        var (kept, ending) = (await _world.KeyAsync(), await _world.KeyAsync());
        var encrypt = new JsonObject { ["KeyId"] = kept, ["Plaintext"] = "aGk=" };
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new JsonObject { ["KeyId"] = ending, ["PendingWindowInDays"] = 7 })).Result);
        await using (var fleet = new KeyFleet(new HsmClient(_world.ServerOptions)))
        {
            // Simulates one late message for each key, from a server that had newer information.
            await fleet.SetDeletionAsync(Guid.NewGuid().ToString(), kept, 7, 9, Cancel);
            await fleet.SetDeletionAsync(Guid.NewGuid().ToString(), ending, 0, 9, Cancel);
            Assert.NotEqual("OK", (await _world.CallAsync("Encrypt", encrypt)).Result);
            await _world.RestartAsync();
            await _world.Kms.DoDueAsync(Cancel);
            var known = (await fleet.ListDeletionsAsync(Cancel))!;
            Assert.Equal((false, true), (known[kept].IsEnding, known[ending].IsEnding));
        }

        Assert.Equal("OK", (await _world.CallAsync("Encrypt", encrypt)).Result);
        Assert.Equal("OK", (await _world.CallAsync("CancelKeyDeletion", new JsonObject { ["KeyId"] = ending })).Result);
        Assert.Equal("OK", (await _world.CallAsync("EnableKey", new JsonObject { ["KeyId"] = ending })).Result);
        Assert.Equal("OK", (await _world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = ending, ["Plaintext"] = "aGk=" })).Result);
    }

    [Fact]
    public async Task No_new_key_is_written_under_an_epoch_that_may_end()
    {
        var folder = Directory.CreateTempSubdirectory("sr-kms-").FullName;
        using var anchorKey = SecretBuffer.Random(32);
        using var epochs = new ClusterKeys(new StoreClusterId("cluster-testtesttes"));
        epochs.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));
        using var sealer = new Sealer(epochs, "key token");
        await using (
            var store = await new RecordOpening(Path.Combine(folder, "records"), null, epochs, reachedEpoch: 0, anchorKey, null, TimeProvider.System).OpenAsync(
                Cancel
            )
        )
        {
            var before = Key();
            await WriteAsync(before);
            store.OldestEpoch = 2;
            Assert.Contains("try", (await Assert.ThrowsAsync<Aws.AwsException>(() => WriteAsync(Key()))).Message, StringComparison.OrdinalIgnoreCase);

            // Existing keys wait for their renewal, and can be changed until then.
            await WriteAsync(before with { Description = "changed" });
            epochs.Add(2, SecretBuffer.Random(ClusterKeys.KeyLength));
            await WriteAsync(Key());

            Task<bool> WriteAsync(KeyRecord key) =>
                store.ChangeAsync(
                    set =>
                    {
                        set.Put(key);
                        return true;
                    },
                    Cancel
                );
        }

        Directory.Delete(folder, recursive: true);

        KeyRecord Key() =>
            new()
            {
                Account = "000000000001",
                Region = KmsWorld.Region,
                Id = Guid.NewGuid().ToString(),
                Created = DateTimeOffset.UnixEpoch,
                Spec = "SYMMETRIC_DEFAULT",
                Usage = "ENCRYPT_DECRYPT",
                Policy = "{}",
                Materials = [new Material("one", sealer.Seal("key", 1, new byte[32]), [])],
            };
    }
}
