using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;

namespace Strongroom.Manage.Tests.Deployment.Endpoint;

public sealed class SharedAuthorityTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiting_succeeds_only_when_the_server_has_shared_the_new_CA(bool isShared)
    {
        using var folder = new TemporaryDirectory();
        var (layout, clock) = (new Layout(folder.Path), new TestClock());
        var files = new EndpointFiles(layout);
        var (authority, shared) = (new EndpointAuthority(layout, files), new SharedAuthority(layout));
        Directory.CreateDirectory(files.Folder);
        authority.Create(clock.Now);
        var earlier = authority.Text!;
        authority.Create(clock.Now);

        var waiting = shared.AwaitAsync(SharedAuthority.FingerprintOf(authority.Text!), clock, TestContext.Current.CancellationToken);
        shared.Note(isShared ? authority.Text! : earlier);
        clock.Advance(TimeSpan.FromMinutes(2));

        await (isShared ? waiting : Assert.ThrowsAsync<RefusalException>(() => waiting));
    }
}
