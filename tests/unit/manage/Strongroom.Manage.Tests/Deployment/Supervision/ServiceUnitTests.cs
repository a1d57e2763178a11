using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Supervision;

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
}
