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
}
