using Strongroom.Client;
using Strongroom.Deployment.Clusters.Users;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Users;

public sealed class KeyInheritanceTests
{
    [Theory]
    [InlineData(10, "")]
    [InlineData(11, " and more")]
    public void First_ten_objects_are_named(int count, string more)
    {
        WireUserKey[] keys = [.. Enumerable.Range(1, count).Select(handle => new WireUserKey((ulong)handle, "key"u8.ToArray(), "bob", 0))];

        Assert.EndsWith($"'key', 0x000000000000000a 'key'{more}", KeyInheritance.DescribeObjects(keys));
    }

    [Fact]
    public async Task Check_passes_on_the_refusal_of_an_unknown_user()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var site = new ScriptedServingHsm();
        site.Hsm.Refuse(Function.DescribeUser, Ckr.ArgumentsBad, "no such user");

        await Assert.ThrowsAsync<HsmRefusedException>(() => KeyInheritance.FindConflictAsync(site.Admin, "bob", "carl", cancel));
    }
}
