using Strongroom.Crypto;
using Strongroom.Hsm.ClusterKeyRotation;
using Strongroom.Hsm.Objects;
using Strongroom.Hsm.Tests.Authorization;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Store;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.Tests.ClusterKeyRotation;

public sealed class CopiedKeysTests
{
    [Theory]
    [InlineData(1UL, true)]
    [InlineData(2UL, false)]
    public void Key_opens_only_when_the_copy_has_the_cluster_key_of_its_epoch(ulong epochOfCopy, bool opens)
    {
        using var world = new PolicyWorld();
        using ClusterKeys own = Keys(1),
            ofCopy = Keys(epochOfCopy);
        using var sealer = new Sealer(own, "key");
        using var copied = new CopiedKeys(ofCopy);
        HsmObject key = world.AddKey(ObjectClass.SecretKey, default);
        key = key with { Sealed = sealer.Seal($"keys/{key.Handle.Value:x16}", 0, new byte[32]) };

        Assert.Equal(opens, copied.CanDecryptSecret(ObjectRecord.PathOf(key.Handle), ObjectRecord.Write(key)));
    }

    private static ClusterKeys Keys(ulong epoch)
    {
        var keys = new ClusterKeys(new StoreClusterId(TestHsm.ClusterName));
        keys.Add(epoch, SecretBuffer.Allocate(ClusterKeys.KeyLength));
        return keys;
    }
}
