using System.Net;
using System.Runtime.CompilerServices;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Manage.Tests.Deployment.Machines;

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
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        files.Identities.Change(record => ApplicationPolicy.WithUser(record, "web", rotation.AddDays(-1)));
        AddKey(files, "old", rotation.AddDays(-1));
        AddKey(files, "new", rotation);
        files.Identities.Change(record =>
        {
            record = ApplicationPolicy.WithUser(record, "other", rotation.AddDays(-1));
            var unused = new AccessKey(IdOf("other"), new('s', 40), rotation.AddDays(-1));
            return record.WithKey(ApplicationPolicy.FindUser(record, "other")!, unused);
        });
        var replaced = new ReplacedKeys(layout, TimeProvider.System);
        replaced.ScheduleDeletion(IdOf("old"), rotation.AddDays(1));

        using (var uses = new AccessKeyUses(files.Folder, new TestClock(rotation.AddMinutes(usedAt))))
        {
            uses.RecordUse(IdOf(key), "kms", "xx-central-1");
        }

        (string, string, DateTimeOffset)[] expected = isListed ? [(IdOf(key), "web", rotation.AddMinutes(usedAt))] : [];
        Assert.Equal(expected, replaced.ListUsedSince(rotation.AddMinutes(since)));
    }

    [Fact]
    public async Task Replaced_key_is_deleted_and_logged_when_its_first_overlap_ends()
    {
        var (layout, clock) = (new Layout(_folder.Path), new TestClock());
        var files = new EndpointFiles(layout);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        files.Identities.Change(record => ApplicationPolicy.WithUser(record, "web", clock.Now));
        AddKey(files, "old", clock.Now);
        AddKey(files, "new", clock.Now);
        var replaced = new ReplacedKeys(layout, clock);
        replaced.ScheduleDeletion(IdOf("old"), clock.Now.AddSeconds(60));
        replaced.ScheduleDeletion(IdOf("old"), clock.Now.AddDays(1));
        replaced.ScheduleDeletion(IdOf("gone"), clock.Now);
        replaced.ScheduleDeletion(IdOf("lost"), clock.Now);
        files.Records.Change(all => ConsoleAccess.Revoke(all, "AIDAOTHER", clock.Now));
        var revoked = clock.Now;

        clock.Advance(TimeSpan.FromSeconds(59));
        await DeleteDueKeysAsync(replaced, TestContext.Current.CancellationToken);
        Assert.Equal(2, ListKeys().Length);
        Assert.False(replaced.IsReplaced(IdOf("gone")) || replaced.IsReplaced(IdOf("lost")));
        Assert.True(ConsoleAccess.IsRevoked(files.Records.Read(), "AIDAOTHER", revoked));

        clock.Advance(TimeSpan.FromSeconds(1));
        await DeleteDueKeysAsync(replaced, TestContext.Current.CancellationToken);
        Assert.Equal(IdOf("new"), Assert.Single(ListKeys()).Id);
        Assert.False(replaced.IsReplaced(IdOf("old")));
        var logged = Assert.Single(new CommandEvents(layout).Read()).Event;
        var parameters = logged["requestParameters"]!;
        Assert.Equal(
            $"iam.amazonaws.com DeleteAccessKey {files.Identities.Read().Record.Accounts[0]} web {IdOf("old")}",
            $"{logged["eventSource"]} {logged["eventName"]} {logged["recipientAccountId"]} {parameters["userName"]} {parameters["accessKeyId"]}"
        );

        AccessKey[] ListKeys() => ApplicationPolicy.FindUser(files.Identities.Read().Record, "web")!.Keys;
    }

    // Each number is the hour on one machine's clock. This machine is the first. The overlap ends at hour 1.
    [Theory]
    [InlineData(new[] { 2, 0, 0 }, false)]
    [InlineData(new[] { 0, 2, 0 }, false)]
    [InlineData(new[] { 2, 0 }, false)]
    [InlineData(new[] { 2, 2, 0 }, true)]
    [InlineData(new[] { 2, 2 }, true)]
    public async Task Overlap_ends_only_when_it_is_over_on_most_clocks(int[] hours, bool ends)
    {
        using var folder = new MachineFolder();
        new EndpointSetup(folder.Layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        folder.AddMember();
        List<Machine> machines = [MachineFolder.Named('a')];
        await using var second = AddMachine('b', hours[1]);
        await using var third = hours.Length > 2 ? AddMachine('c', hours[2]) : null;
        folder.List.SaveAndTrust([.. machines]);
        var clock = new TestClock();
        var end = clock.Now.AddHours(1 - hours[0]);
        var replaced = new ReplacedKeys(folder.Layout, clock);

        // A busy machine can miss an answer, and then decides without that clock.
        await Waiting.UntilAsync(async () =>
        {
            replaced.ScheduleDeletion(IdOf("old"), end);
            await DeleteDueKeysAsync(replaced, TestContext.Current.CancellationToken);
            return replaced.IsReplaced(IdOf("old")) != ends;
        });

        ScriptedPort AddMachine(char name, int hour)
        {
            var address = TestHsm.RandomLoopback();
            var (key, certificate) = MemberFiles.GenerateIdentity($"{name}", address);
            machines.Add(MachineFolder.Named(name) with { Address = $"{address}", Certificate = certificate });

            // The offsets of other machines count from the system's clock.
            var time = DateTimeOffset.UtcNow.AddHours(hour - hours[0]);
            return new(address, MachinePort.Port, certificate, key) { Answer = (200, $"\"{time:O}\"") };
        }
    }

    [Fact]
    public async Task Round_survives_damaged_records()
    {
        var layout = new Layout(_folder.Path);
        new EndpointSetup(layout, TimeProvider.System).CreateIfMissing(IPAddress.Loopback);
        var cancel = TestContext.Current.CancellationToken;
        var records = Path.Combine(new EndpointFiles(layout).Folder, DeploymentRecords.FileName);
        await File.WriteAllTextAsync(records, "damaged", cancel);
        await Waiting.UntilAsync(() => new EndpointFiles(layout).Records.TryReadLocal() is null);

        await DeleteDueKeysAsync(new ReplacedKeys(layout, new TestClock()), cancel);
    }

    // The loop that calls this method pauses in real time.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "DeleteDueKeysAsync")]
    private static extern Task DeleteDueKeysAsync(ReplacedKeys keys, CancellationToken cancel);

    private static string IdOf(string key) => $"AKIA{key.ToUpperInvariant()}".PadRight(20, 'A');

    private static void AddKey(EndpointFiles files, string key, DateTimeOffset created) =>
        files.Identities.Change(record => record.WithKey(ApplicationPolicy.FindUser(record, "web")!, new(IdOf(key), new('s', 40), created)));
}
