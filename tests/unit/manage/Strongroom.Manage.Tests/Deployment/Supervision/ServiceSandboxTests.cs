using Strongroom.Deployment;
using Strongroom.Deployment.Processes.Sandbox;

namespace Strongroom.Manage.Tests.Deployment.Supervision;

public sealed class ServiceSandboxTests
{
    [Fact]
    public void Writable_quotes_spaces_and_specifiers() => Assert.Equal("ReadWritePaths=\"-/mnt/my 100%%\"", ServiceSandbox.Writable("/mnt/my 100%"));

    [Theory]
    [InlineData("/mnt/a\nUser=root")]
    [InlineData("/mnt/a\" \"/etc")]
    [InlineData("/mnt/a\\")]
    [InlineData("backups")]
    public void Writable_refuses_text_that_is_not_one_absolute_path(string folder) => Assert.Throws<RefusalException>(() => ServiceSandbox.Writable(folder));
}
