using Strongroom.Deployment;
using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class LayoutTests
{
    [Fact]
    public void Directory_is_refused_with_the_reason_when_its_socket_path_is_too_long()
    {
        var refused = Assert.Throws<RefusalException>(() => new Layout("/" + new string('x', 80)));

        Assert.Contains("too long", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Paths_are_absolute_whatever_was_given() =>
        Assert.Equal(Path.Combine(Environment.CurrentDirectory, "x", "env"), new Layout("x/").EnvironmentFile);
}
