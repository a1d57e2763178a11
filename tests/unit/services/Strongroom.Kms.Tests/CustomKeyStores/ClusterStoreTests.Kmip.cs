using Strongroom.Kmip;
using Strongroom.Kms.Tests.Kmip;

namespace Strongroom.Kms.Tests.CustomKeyStores;

public sealed partial class ClusterStoreTests
{
    [Fact]
    public async Task KMIP_objects_work_while_the_store_of_their_key_is_connected()
    {
        var store = await StoreAsync();
        await ConnectAsync(store);
        using var user = await KmipUser.CreateAsync(world, key: (string?)(await CreateKeyAsync(store)).Ok["KeyMetadata"]!["KeyId"]);
        var id = await user.RegisterAsync();
        Assert.Equal(Items.Secret, await user.GetAsync(id));
        foreach (var creation in (Operation[])[Operation.Create, Operation.CreateKeyPair])
        {
            Assert.Equal("OK OK", (await user.SendAsync(Items.Message(21, null, Items.Sample(creation, id), Items.Item(Operation.Get)))).Result());
        }

        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", new() { ["CustomKeyStoreId"] = store })).Result);
        await user.ExpectAsync("PermissionDenied", Operation.Get, id);
    }

    [Fact]
    public async Task Status_names_a_database_key_that_was_deleted_in_the_cluster()
    {
        var (store, cancel) = (await StoreAsync(), TestContext.Current.CancellationToken);
        await ConnectAsync(store);
        var key = await KeyAsync(store);
        using var user = await KmipUser.CreateAsync(world, key: key);
        Assert.False(await IsNamedAsync());

        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);
        await SetPasswordAsync();
        await using (var client = await LogInAsync(Password))
        await using (var session = await client.OpenSessionAsync(readWrite: true, cancel))
        {
            await session.DestroyObjectAsync(
                Assert.Single(await session.FindAsync([new(3, System.Text.Encoding.UTF8.GetBytes(world.Arn(key)))], cancel)),
                cancel
            );
        }

        Assert.Equal("OK", (await world.CallAsync("UpdateCustomKeyStore", new() { ["CustomKeyStoreId"] = store, ["KeyStorePassword"] = Password })).Result);
        await ConnectAsync(store);
        Assert.True(await IsNamedAsync());
        Assert.Equal("OK", (await world.CallAsync("DisconnectCustomKeyStore", Named(store))).Result);

        async Task<bool> IsNamedAsync() => (await world.Kms.FindStoreTroublesAsync(cancel)).Any(one => one.Cause.Contains(key, StringComparison.Ordinal));
    }
}
