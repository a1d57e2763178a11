using Strongroom.Deployment;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Files;

namespace Strongroom.Manage.Tests.Deployment.Disk.Hsms;

public sealed class PoolFileTests : EmptyDeployment
{
    [Theory]
    [InlineData("""{"format":2,"hosts":[],"hsms":[]}""", "has format 2", true)]
    [InlineData("""{"format":0,"hosts":[],"hsms":[]}""", "is incomplete", false)]
    [InlineData("""{"format":1,"hosts":[]}""", "is incomplete", false)]
    [InlineData("""{"format":1,"hsms":[]}""", "is incomplete", false)]
    [InlineData("{", "can't be read", false)]
    public void Change_keeps_a_file_that_it_cannot_read(string text, string cause, bool isNewer)
    {
        Put("hosts.json", text);

        var refusal = Assert.Throws<RefusalException>(() => new PoolFile(Layout).Change(record => record));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(isNewer, refusal.Problem == Problem.NewerFormat);
        Assert.Equal(text, Text("hosts.json"));
    }

    [Fact]
    public void Change_creates_the_folder_and_excludes_other_changes()
    {
        var file = new PoolFile(new(At("new")));

        file.Change(record =>
        {
            Assert.Null(FileLock.TryTake(At("new/hosts.json.lock")));
            return record;
        });

        Assert.True(Has("new/hosts.json"));
    }
}
