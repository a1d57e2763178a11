namespace Strongroom.Crypto.Tests;

public sealed class RandomSourceTests
{
    [Fact]
    public void Fill_fills_buffers_of_any_length_completely()
    {
        foreach (var length in new[] { 0, 1, 31, 65_536, 65_537, 300_000 })
        {
            var output = new byte[length + 1];
            RandomSource.Fill(output.AsSpan(0, length));
            Assert.Equal(0, output[length]);
            if (length > 31)
            {
                Assert.True(output.AsSpan(length - 32, 32).IndexOfAnyExcept((byte)0) >= 0);
            }
        }
    }

    [Fact]
    public void Fill_never_returns_equal_bytes_in_any_thread()
    {
        var seen = new System.Collections.Concurrent.ConcurrentDictionary<string, bool>();
        Parallel.For(0, 2000, _ =>
        {
            var draw = new byte[16];
            RandomSource.FillSecret(draw);
            Assert.True(seen.TryAdd(Convert.ToHexString(draw), true));
        });
    }

    [Fact]
    public void Fill_stays_unpredictable_after_a_known_seed()
    {
        var (first, second) = (new byte[32], new byte[32]);
        RandomSource.AddSeed("the same seed"u8);
        RandomSource.Fill(first);
        RandomSource.AddSeed("the same seed"u8);
        RandomSource.Fill(second);
        Assert.NotEqual(first, second);
    }
}
