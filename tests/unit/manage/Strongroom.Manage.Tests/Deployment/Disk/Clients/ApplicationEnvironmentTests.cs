using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Disk.Servers;

namespace Strongroom.Manage.Tests.Deployment.Disk.Clients;

public sealed class ApplicationEnvironmentTests : EmptyDeployment
{
    [Fact]
    public void Endpoint_without_a_cluster_gets_a_public_file_also_when_the_folder_was_lost()
    {
        var endpoint = new EndpointFiles(Layout);
        endpoint.CreateFolder();
        endpoint.Write(new(1, "127.0.0.2", 2226, "xx-test-1", PlainHttp: true));
        Directory.Delete(Layout.Client);

        ApplicationEnvironment.Write(Layout);

        string[] expected = [.. ShellEnvironment.FirstLines(Layout), .. EndpointEnvironment.ExportEndpoint("http://127.0.0.2:2226", "xx-test-1")];
        Assert.Equal(expected, File.ReadAllLines(At("client/env"))[1..]);
        Assert.Equal(PrivateFile.Everyone, File.GetUnixFileMode(At("client/env")));
    }
}
