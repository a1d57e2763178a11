using System.Net;
using Strongroom.Aws.Identities;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;

namespace Strongroom.Manage.Tests.Deployment.Clients;

public sealed class ReplacedKeysTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    // The minutes count from the rotation.
    [Theory]
    [InlineData("old", 2, -5, true)]
    [InlineData("new", 2, -5, false)]
    [InlineData("old", -2, -5, false)]
    [InlineData("old", 2, 3, false)]
    public void Use_is_listed_when_it_is_recent_and_its_key_was_already_replaced(string key, int usedAt, int since, bool isListed)
    {
        var (layout, rotation) = (new Layout(_folder.Path), new TestClock().Now);
        var files = new EndpointFiles(layout);
        new EndpointSetup(layout, TimeProvider.System).Run(IPAddress.Loopback);
        files.Identities.Change(record => ApplicationPolicy.WithUser(record, "web", rotation.AddDays(-1)));
        AddKey(files, "old", rotation.AddDays(-1));
        AddKey(files, "new", rotation);
        var replaced = new ReplacedKeys(layout, TimeProvider.System);
        replaced.Add(IdOf("old"), rotation.AddDays(1));

        using (var uses = new AccessKeyUses(files.Folder, new TestClock(rotation.AddMinutes(usedAt))))
        {
            uses.Note(IdOf(key), "kms", "xx-central-1");
        }

        (string, string, DateTimeOffset)[] expected = isListed ? [(IdOf(key), "web", rotation.AddMinutes(usedAt))] : [];
        Assert.Equal(expected, replaced.ListUsedSince(rotation.AddMinutes(since)));
    }

    private static string IdOf(string key) => $"AKIA{key.ToUpperInvariant()}".PadRight(20, 'A');

    private static void AddKey(EndpointFiles files, string key, DateTimeOffset created) =>
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, new(IdOf(key), new('s', 40), created)));
}
