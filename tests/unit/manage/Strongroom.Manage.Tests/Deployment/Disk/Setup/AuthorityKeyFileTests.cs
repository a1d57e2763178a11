using Strongroom.Deployment.Disk.Setup;

namespace Strongroom.Manage.Tests.Deployment.Disk.Setup;

public sealed class AuthorityKeyFileTests : EmptyDeployment
{
    [Fact]
    public void Replace_changes_the_target_of_a_link_and_keeps_its_mode()
    {
        File.SetUnixFileMode(Put("vault/key", "old"), UnixFileMode.UserRead);
        Put("vault/key.passphrase.new", "left by a killed command");
        File.CreateSymbolicLink(At("link"), At("vault/key"));

        new AuthorityKeyFile(At("link")).Replace("new");

        Assert.Equal(("new", "key", UnixFileMode.UserRead), (Text("vault/key"), Names("vault"), File.GetUnixFileMode(At("vault/key"))));
    }
}
