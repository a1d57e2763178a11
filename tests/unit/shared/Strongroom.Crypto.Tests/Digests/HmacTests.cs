using System.Text;

namespace Strongroom.Crypto.Tests.Digests;

public sealed class HmacTests
{
    [Fact]
    public void Hmac_gives_the_result_of_RFC_4231_case_1()
    {
        var key = Enumerable.Repeat((byte)0x0B, 20).ToArray();
        var output = new byte[32];
        HmacSha256.Compute(key, "Hi There"u8, output);
        Assert.Equal("B0344C61D8DB38535CA8AFCEAF0BF12B881DC200C9833DA726E9376C2E32CFF7", Convert.ToHexString(output));
    }

    [Fact]
    public void Hmac_concatenates_its_parts_in_the_static_method_and_in_the_stream()
    {
        var (whole, parts, streamed) = (new byte[64], new byte[64], new byte[64]);
        Hmac.Compute(DigestAlgorithm.Sha512, "key"u8, "one two three"u8, whole);
        Hmac.Compute(DigestAlgorithm.Sha512, "key"u8, "one "u8, parts, "two "u8, "three"u8);
        using var stream = MacStream.Hmac(DigestAlgorithm.Sha512, "key"u8);
        foreach (var word in new[] { "one ", "", "two three" })
        {
            stream.Update(Encoding.ASCII.GetBytes(word));
        }

        stream.Finish(streamed);
        Assert.Equal(whole, parts);
        Assert.Equal(whole, streamed);
    }

    [Fact]
    public void Restarted_stream_uses_only_the_new_key_and_data()
    {
        var (expected, found) = (new byte[32], new byte[32]);
        using var stream = MacStream.Hmac(DigestAlgorithm.Sha256, "first"u8);
        stream.Update("unfinished"u8);
        foreach (var key in new byte[][] { [1, 2], [1, 2], new byte[100] })
        {
            stream.Restart(key);
            stream.Update("data"u8);
            stream.Finish(found);
            HmacSha256.Compute(key, "data"u8, expected);
            Assert.Equal(expected, found);
        }

        Assert.Throws<ArgumentOutOfRangeException>(() => stream.Restart([]));
    }

    [Fact]
    public void Hmac_accepts_an_empty_key()
    {
        var output = new byte[32];
        HmacSha256.Compute(default, default, output);
        Assert.Equal("B613679A0814D9EC772F95D778C35FC5FF1697C493715653C6C712144292C5AD", Convert.ToHexString(output));
    }
}
