using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Servers.Kms;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class ParsedFileTests : EmptyDeployment
{
    [Fact]
    public void Read_notices_a_quick_change_that_keeps_the_date_and_the_length()
    {
        var parsed = new ParsedFile<KmsRecord>(KmsJson.Default.KmsRecord);
        foreach (var server in new[] { "one", "two" })
        {
            var file = Put("kms.json", $$"""{"format":1,"cluster":"{{ClusterA}}","server":"{{server}}"}""");
            File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);

            Assert.Equal(server, parsed.Read(new(file))?.Server);
        }
    }
}
