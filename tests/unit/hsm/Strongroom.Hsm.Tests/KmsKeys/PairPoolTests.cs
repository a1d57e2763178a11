using Strongroom.Crypto;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.KmsKeys;

namespace Strongroom.Hsm.Tests.KmsKeys;

[SystemTest(Needs.Computing)]
public sealed class PairPoolTests
{
    [Fact]
    public void RSA_key_pairs_are_generated_ahead_and_used_once()
    {
        using var pool = new PairPool();
        KeySpec spec = KeySpec.Find("RSA_2048")!;
        var seen = new HashSet<string>();
        for (int taken = 0; taken < 6; taken++)
        {
            using KeyMaterial pair = pool.Take(spec);
            Assert.Equal(2048, pair.Bits);
            Assert.True(seen.Add(Convert.ToHexString(KeyTokenMaker.PublicKeyOf(pair).Span)));
            Waiting.Until(() => pool.CountOf(spec.Name) == 4);
        }
    }

    [Fact]
    public void Generating_ahead_resumes_after_the_memory_for_keys_was_full()
    {
        int made = 0;
        using var full = new ManualResetEventSlim();
        using var pool = new PairPool(spec =>
        {
            if (Interlocked.Increment(ref made) == 2)
            {
                full.Set();
                throw new SecretArenaFullException(2048, SecretArena.Size);
            }

            return spec.Generate();
        });
        KeySpec rsa = KeySpec.Find("RSA_2048")!;
        pool.Take(rsa).Dispose();
        Assert.True(full.Wait(Waiting.Limit, TestContext.Current.CancellationToken));
        Waiting.Until(() =>
        {
            pool.Take(rsa).Dispose();
            return pool.CountOf(rsa.Name) > 0;
        });
    }

    [Fact]
    public void Other_key_pairs_are_generated_when_requested()
    {
        using var pool = new PairPool();
        using KeyMaterial pair = pool.Take(KeySpec.Find("ECC_NIST_P256")!);
        Assert.Equal(0, pool.CountOf("ECC_NIST_P256"));
    }
}
