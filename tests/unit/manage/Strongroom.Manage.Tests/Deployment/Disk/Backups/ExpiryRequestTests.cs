using Strongroom.Deployment.Disk.Backups;

namespace Strongroom.Manage.Tests.Deployment.Disk.Backups;

public sealed class ExpiryRequestTests : EmptyDeployment
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Request_is_read_until_it_is_deleted(bool includesLast)
    {
        Put("regions/r/backups/damaged.expiring", "1 x 2 last");
        Put("regions/r/backups/newer.expiring", "2 1 2 last");
        Put("regions/r/backups/overflow.expiring", "1 1 99999999999999999999 last");
        Put("regions/r/backups/distant.expiring", "1 1 999999999999999 last");
        Put("regions/r/backups/draft.expiring.7.new", "1 1 2 last");
        File.CreateSymbolicLink(At("regions/r/backups/gone.expiring"), At("missing"));
        var request = new ExpiryRequest("one", Now, Now.AddDays(7), includesLast);

        request.Write(Layout, "r");
        Assert.Equal(request, Assert.Single(ExpiryRequest.ReadAll(Layout, "r")).Value);
        Assert.Empty(ExpiryRequest.ReadAll(Layout, "other"));
        ExpiryRequest.Delete(Layout, "r", "one");
        Assert.Empty(ExpiryRequest.ReadAll(Layout, "r"));
    }

    [Theory]
    [InlineData("last", true)]
    [InlineData("replaced", false)]
    public void Request_of_an_earlier_release_is_read(string scope, bool includesLast)
    {
        Put("regions/r/backups/one.expiring", $"1 60 120 {scope}\n");

        var expected = new ExpiryRequest("one", DateTimeOffset.UnixEpoch.AddMinutes(1), DateTimeOffset.UnixEpoch.AddMinutes(2), includesLast);
        Assert.Equal(expected, ExpiryRequest.ReadAll(Layout, "r")["one"]);
    }
}
