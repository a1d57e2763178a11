using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class PrivateFileTests : EmptyDeployment
{
    [Fact]
    public void Shred_overwrites_a_file_but_not_the_target_of_a_link()
    {
        var file = Put("key", "secret");
        File.CreateSymbolicLink(At("link"), file);
        PrivateFile.Shred(At("link"));
        Assert.Equal("secret", Text(file));
        using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        File.SetUnixFileMode(file, UnixFileMode.UserRead);

        PrivateFile.Shred(file);

        Assert.Equal(new string('\0', 6), reader.ReadToEnd());
        Assert.False(Has("key") || Has("link"));
    }

    [Fact]
    public void WriteIfChanged_touches_the_file_only_for_another_text()
    {
        File.SetLastWriteTimeUtc(Put("file", "same"), Now.UtcDateTime);

        PrivateFile.WriteIfChanged(At("file"), "same");
        Assert.Equal(Now.UtcDateTime, File.GetLastWriteTimeUtc(At("file")));

        PrivateFile.WriteIfChanged(At("file"), "other");
        Assert.Equal(("other", UnixFileMode.UserRead | UnixFileMode.UserWrite), (Text("file"), File.GetUnixFileMode(At("file"))));
    }
}
