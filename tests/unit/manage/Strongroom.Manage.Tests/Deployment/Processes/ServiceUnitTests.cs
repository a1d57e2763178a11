using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

public sealed class ServiceUnitTests
{
    [Theory]
    [InlineData("/var/lib/strongroom", "strongroom")]
    [InlineData("/var/lib/strongroom-b", "strongroom@b")]
    [InlineData("/var/lib/strongroom-", null)]
    [InlineData("/var/lib/strongroom-b/c", null)]
    [InlineData("/var/lib/strongrooms", null)]
    [InlineData("/srv/strongroom", null)]
    public void Folder_maps_to_the_service_that_the_packages_install_for_it(string folder, string? service) =>
        Assert.Equal(service, ServiceUnit.NameFor(folder));

    [Theory]
    [InlineData("/media/offsite", false)]
    [InlineData("/backups", false)]
    [InlineData("/etcd-backups", false)]
    [InlineData("/etc", true)]
    [InlineData("/usr/local/backups", true)]
    [InlineData("/home/alice/backups", true)]
    [InlineData("/tmp", true)]
    public void Sandbox_protects_only_the_system_the_homes_and_temporary_files(string folder, bool isProtected) =>
        Assert.Equal(isProtected, ServiceUnit.IsProtected(folder));
}
