using System.Net;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

public sealed class RevocationMarkTests : IDisposable
{
    private static readonly DateTimeOffset Now = new TestClock().Now;

    private readonly TemporaryDirectory _folder = new();
    private readonly RecordSet _records;

    public RevocationMarkTests()
    {
        var layout = new Layout(_folder.Path);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        _records = new EndpointFiles(layout).Records.Read();
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(RevocationMark.Begun, false)]
    [InlineData(RevocationMark.Finished, true)]
    public void Mark_is_in_force_until_it_is_renewed_and_keeps_its_time(string stage, bool isPasswordEnded)
    {
        var revoked = RevocationMark.Write(_records, "Shop", Now.AddMilliseconds(400), stage);

        var mark = RevocationMark.Read(revoked, "shop")!;
        var renewed = RevocationMark.Read(RevocationMark.Renew(revoked, "SHOP"), "shop")!;

        Assert.Equal((Now.AddSeconds(1), true), (mark.Time, mark.IsInForce));
        Assert.Equal(isPasswordEnded, mark.PasswordEnded == mark.Time);
        Assert.Equal((mark.Time, false), (renewed.Time, renewed.IsInForce));
        Assert.Null(renewed.PasswordEnded);
        Assert.Null(RevocationMark.Read(RevocationMark.Renew(revoked, "web"), "web"));
    }
}
