using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.AdminCli.Tests.Disk.Processes;

public sealed class SystemProgramsTests
{
    [Fact]
    public void Find_prefers_the_first_folder_of_the_search_path() =>
        Assert.Equal(Path.Combine(AppContext.BaseDirectory, "etcd", "etcdutl"), SystemPrograms.Find("etcdutl"));
}
