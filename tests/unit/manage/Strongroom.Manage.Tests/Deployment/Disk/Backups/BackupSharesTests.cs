using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class BackupSharesTests : EmptyDeployment
{
    [Theory]
    [InlineData("""{"set":{"id":"s","threshold":3}}""", 0, true)]
    [InlineData("""{"set":{"id":"s","threshold":3}}""", 1, false)]
    [InlineData("""{"set":{"id":"s"}}""", 0, false)]
    [InlineData("""{"set":{"threshold":3}}""", 0, false)]
    [InlineData("""{"set":{"id":1,"threshold":3}}""", 0, false)]
    [InlineData("""{"set":{},"set":{}}""", 0, false)]
    [InlineData("{}", 0, false)]
    [InlineData("binary", 0, false)]
    public void Read_returns_only_a_complete_set(string frame, int missingBytes, bool isSet)
    {
        var file = Put("one.backup", $"first line\n\0\0\0{(char)(frame.Length + missingBytes)}{frame}");

        Assert.Equal(isSet ? new BackupShares("s", 3) : null, BackupShares.Read(file));
    }
}
