using Strongroom.Aws.Identities;

namespace Strongroom.Aws.Tests.Identities;

public sealed class AccessKeyUsesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-uses-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Newest_use_of_a_key_survives_a_restart()
    {
        using (var uses = new AccessKeyUses(_folder, TimeProvider.System))
        {
            uses.RecordUse("AKIAFIRST", "sts", "eu-central-1");
            uses.RecordUse("AKIAFIRST", "kms", "eu-west-1");
        }

        using (var uses = new AccessKeyUses(_folder, TimeProvider.System))
        {
            uses.RecordUse("AKIASECOND", "kms", "eu-west-1");
        }

        var read = AccessKeyUses.Read(_folder);
        Assert.Equal(2, read.Count);
        Assert.Equal(("kms", "eu-west-1"), (read["AKIAFIRST"].Service, read["AKIAFIRST"].Region));
    }

    [Fact]
    public void Damaged_file_is_read_as_empty()
    {
        File.WriteAllText(Path.Combine(_folder, "key-uses.json"), "{\"AKIA");
        Assert.Empty(AccessKeyUses.Read(_folder));
    }
}
