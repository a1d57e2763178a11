using Strongroom.Deployment.Disk.Processes;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class SystemdFilesTests
{
    [Theory]
    [InlineData("ExecStart=/bin/strongroom up --dir /srv/a/", true)]
    [InlineData("Environment=D=/srv/a\n ExecStart=strongroom supervise", true)]
    [InlineData("ExecStart=strongroom up --dir \"/srv/a\"", true)]
    [InlineData("ExecStart=strongroom up --dir '/srv/a'", true)]
    [InlineData("ExecStart=sh -c 'cd /srv/a; strongroom up'", true)]
    [InlineData("ExecStart=strongroom up --dir /srv/ab", false)]
    [InlineData("ExecStart=strongroom status --dir /srv/a", false)]
    [InlineData("#ExecStart=strongroom up --dir /srv/a", false)]
    public void Starts_needs_the_command_and_the_exact_folder(string unit, bool starts)
    {
        Assert.Equal(starts, SystemdFiles.StartsDeployment(unit, "/srv/a"));
    }

    [Fact]
    public void Credential_is_found_and_read_only_when_it_exists()
    {
        using var folder = new TemporaryDirectory();
        File.WriteAllText(folder["passphrase"], "text");

        Assert.Equal((folder["passphrase"], "text"), (SystemdFiles.FindCredential(folder.Path, "passphrase"), SystemdFiles.ReadText(folder["passphrase"])));
        Assert.Null(SystemdFiles.FindCredential(folder.Path, "other"));
        Assert.Null(SystemdFiles.ReadText(folder["other"]));
    }
}
