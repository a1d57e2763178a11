using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Clusters;

[Collection(typeof(AloneInProcess))]
public sealed class ShellHintTests
{
    [Theory]
    [InlineData("cluster-aaaaaaaaaaa", true)]
    [InlineData("cluster-bbbbbbbbbbb", false)]
    public async Task Quoted_file_is_shown_only_when_it_is_for_this_cluster(string id, bool isShown)
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["my dir"]);
        var file = ClientConfiguration.PathIn(layout);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        await File.WriteAllTextAsync(file, "[\"cluster-aaaaaaaaaaa\"]", TestContext.Current.CancellationToken);
        var cluster = new DeployedCluster(id, "FIPS", default);

        var printed = await PrintedPart.OfAsync(folder.Path, cancel => ShellHint.ShowAsync(layout, cluster, cancel));

        Assert.Equal(isShown ? $"$ . '{layout.EnvironmentFile}'" : "", printed.Text);
    }
}
