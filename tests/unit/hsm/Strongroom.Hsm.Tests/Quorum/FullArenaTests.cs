using Strongroom.Crypto;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Settings;

namespace Strongroom.Hsm.Tests.Quorum;

/// <summary>All tests of this process share the memory for keys. These tests fill it, so no other test may run at the same time.</summary>
[CollectionDefinition(nameof(FullArenaTests), DisableParallelization = true)]
[Collection(nameof(FullArenaTests))]
[SystemTest(Needs.Computing)]
public sealed class FullArenaTests
{
    [Fact]
    public async Task Approval_is_not_used_up_when_there_is_no_memory_for_the_key()
    {
        await using QuorumWorld world = await QuorumWorld.StartAsync();
        await world.ApproveAsync(world.Alice, QuorumService.KeyManagement, world.Key, "alice", "bob");

        List<SecretBuffer> taken = Fill();
        Outcome refused = (await world.UnwrapAsync(world.Wrapped)).WithoutValue();
        taken.ForEach(buffer => buffer.Dispose());

        Assert.Equal(KeyRefusals.ArenaFull, refused.Cause);
        Assert.Equal(Outcome.Ok, (await world.UnwrapAsync(world.Wrapped)).WithoutValue());
        Assert.Equal(Refusals.QuorumNeeded, (await world.UnwrapAsync(world.Wrapped)).Cause);
    }

    internal static List<SecretBuffer> Fill()
    {
        var taken = new List<SecretBuffer>();
        for (int size = SecretArena.Size; size >= 1; size /= 2)
        {
            try
            {
                while (true)
                {
                    taken.Add(SecretBuffer.Allocate(size));
                }
            }
            catch (SecretArenaFullException) { }
        }

        return taken;
    }
}
