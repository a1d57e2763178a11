using Strongroom.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Disk;

public sealed class LayoutTests
{
    [Fact]
    public void Paths_are_absolute_whatever_was_given() =>
        Assert.Equal(Path.Combine(Environment.CurrentDirectory, "x", "env"), new Layout("x/").EnvironmentFile);
}
