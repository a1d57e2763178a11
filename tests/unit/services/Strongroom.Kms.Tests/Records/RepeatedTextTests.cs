using System.Text.Json;
using Strongroom.Kms.Records;

namespace Strongroom.Kms.Tests.Records;

public sealed class RepeatedTextTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(30_000)]
    public void Text_shared_by_many_keys_is_read_unchanged_and_stored_once(int length)
    {
        var policy = $$"""{"Sid":"\"é\\ \u20ac {{new string('x', length)}}"}""" + "\n€";
        var (one, other) = (Read(policy), Read(policy));
        Assert.Equal(policy, one.Policy);
        Assert.Null(one.PrimaryRegion);
        Assert.Equal(length < 1000, ReferenceEquals(one.Policy, other.Policy));
        Assert.Same(one.Region, other.Region);
    }

    private static KeyRecord Read(string policy) =>
        (KeyRecord)
            RecordJson.Read(
                "keys/",
                JsonSerializer.SerializeToUtf8Bytes(
                    new KeyRecord
                    {
                        Account = "1",
                        Region = "xx-east-1",
                        Id = "a",
                        Created = default,
                        Spec = "SYMMETRIC_DEFAULT",
                        Usage = "ENCRYPT_DECRYPT",
                        Policy = policy,
                    },
                    RecordJson.Default.KeyRecord
                )
            );
}
