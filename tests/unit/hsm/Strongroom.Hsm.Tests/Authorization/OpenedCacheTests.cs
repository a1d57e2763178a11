using Strongroom.Hsm.Authorization;

namespace Strongroom.Hsm.Tests.Authorization;

public sealed class OpenedCacheTests
{
    [Fact]
    public void Each_key_is_released_once_when_threads_replace_and_forget_the_same_name()
    {
        Counted[] keys = [.. Enumerable.Range(0, 400_000).Select(_ => new Counted())];
        using (var cache = new OpenedCache<int, Counted>(4))
        {
            Parallel.For(0, keys.Length, index =>
            {
                cache.AddOrReplace(0, keys[index]);
                if (index % 2 == 0)
                {
                    cache.Forget(0);
                }
            });
        }

        Assert.Equal([1], keys.Select(key => key.Releases).Distinct());
    }

    private sealed class Counted : IShared
    {
        private int _releases;

        public int Releases => Volatile.Read(ref _releases);

        public bool TryRetain() => Releases == 0;

        public void Release() => Interlocked.Increment(ref _releases);
    }
}
