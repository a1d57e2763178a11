using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class LayoutTests
{
    [Fact]
    public void Paths_are_absolute_whatever_was_given() =>
        Assert.Equal(Path.Combine(Environment.CurrentDirectory, "x", "env"), new Layout("x/").EnvironmentFile);

    [Fact]
    public void Create_closes_the_folders_with_secrets_to_other_users()
    {
        using var folder = new TemporaryDirectory();
        var layout = new Layout(folder["dir"]);

        layout.Create();

        string[] secret = [layout.Ceremony, layout.Customer, layout.Clusters, layout.Hsms];
        Assert.All(secret, path => Assert.Equal("700", Convert.ToString((int)File.GetUnixFileMode(path) & 511, 8)));
        Assert.True(Directory.Exists(layout.Client) && Directory.Exists(layout.Programs));
    }

    [Theory]
    [InlineData("")]
    [InlineData("servers/")]
    public void Sockets_are_in_the_folder_of_the_servers_when_these_have_a_user(string place)
    {
        using var folder = new TemporaryDirectory();
        Directory.CreateDirectory(folder[place]);
        var layout = new Layout(folder.Path);

        string[] sockets = [layout.ServersSocket, layout.RecordsSocket, layout.KmsSocket, layout.ControlPlaneSocket, layout.SupervisorSocket];

        Assert.Equal(
            $"{place}servers.sock {place}records.sock {place}kms.sock {place}control-plane.sock supervisor.sock",
            string.Join(' ', sockets.Select(socket => Path.GetRelativePath(layout.Root, socket)))
        );
    }
}
