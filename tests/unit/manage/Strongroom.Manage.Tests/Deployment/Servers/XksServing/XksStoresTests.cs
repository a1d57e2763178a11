using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Servers.XksServing;

public sealed class XksStoresTests : IDisposable
{
    private const string First = "/a/kms/xks/v1";
    private const string Second = "/b/kms/xks/v1";

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;
    private readonly XksStores _stores;

    public XksStoresTests()
    {
        _layout = new(_folder.Path);
        _stores = new(_layout, new TestClock());
        new EndpointSetup(_layout, TimeProvider.System).CreateIfMissing(TestHsm.RandomLoopback());
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Path_has_an_optional_prefix_of_limited_length()
    {
        Assert.Equal(("/kms/xks/v1", First), (XksStores.PathOf(""), XksStores.PathOf("a")));
        Assert.Equal(112, XksStores.PathOf(new string('a', 100)).Length);
        Assert.Throws<RefusalException>(() => XksStores.PathOf(new string('a', 101)));
        Assert.Throws<RefusalException>(() => XksStores.PathOf("a/b"));
    }

    [Fact]
    public void Add_refuses_without_a_proxy() => Assert.Throws<RefusalException>(() => _stores.Add(First, ["k"], []));

    [Fact]
    public void Add_and_remove_change_only_the_named_store()
    {
        Enable();
        _stores.Add(Second, ["b"], []);
        var added = _stores.Add(First, ["a"], ["caller"]);
        var changed = _stores.Add(First, ["c"], []);

        Assert.Equal(added.Credentials[0], Assert.Single(changed.Credentials));
        Assert.Equal("caller", Assert.Single(changed.Principals));
        Assert.Equal(["c", "b"], _stores.Read().Stores.SelectMany(store => store.Keys));

        _stores.Remove(First);

        Assert.Equal(Second, Assert.Single(_stores.Read().Stores).Path);
        Assert.Throws<RefusalException>(() => _stores.Remove(First));
    }

    [Fact]
    public void Old_credential_is_kept_until_it_is_removed()
    {
        Enable();
        var old = _stores.Add(First, ["a"], []).Credentials[0];
        var next = _stores.AddCredential(First);

        Assert.Equal([old, next], _stores.Read().Stores[0].Credentials);
        Assert.Matches("^[A-Z2-7]{20,30} [A-Za-z0-9]{43,64}$", $"{next.AccessKeyId} {next.Secret}");
        Assert.Equal(next, Assert.Single(_stores.RemoveCredential(First, old.AccessKeyId).Credentials));
        Assert.Equal(next, Assert.Single(_stores.Read().Stores[0].Credentials));
        Assert.Throws<RefusalException>(() => _stores.RemoveCredential(First, old.AccessKeyId));
    }

    [Fact]
    public void Changes_reach_the_copies_of_all_machines()
    {
        Enable();
        var store = _stores.Add(First, ["a"], []);
        new EndpointFiles(_layout).Records.Change(all => all.With(XksStore.Kind, store with { Machine = "other" }));

        _stores.Add(First, ["b"], []);
        _stores.RemoveCredential(First, store.Credentials[0].AccessKeyId);

        Assert.Equal(["b", "b"], _stores.Read().Stores.SelectMany(one => one.Keys));
        Assert.Empty(_stores.Read().Stores.SelectMany(one => one.Credentials));
    }

    [Fact]
    public void New_credential_joins_the_copy_of_this_machine()
    {
        Enable();
        var store = _stores.Add(First, [new string('a', 128)], []);
        new EndpointFiles(_layout).Records.Change(all => all.With(XksStore.Kind, store with { Machine = "0" }));

        var added = _stores.AddCredential(First);

        Assert.Equal(new EndpointFiles(_layout).Records.Machine, Assert.Single(_stores.Read().Stores, one => one.Credentials.Contains(added)).Machine);
        Assert.Throws<RefusalException>(() => _stores.Add(First, ["a", new string('a', 129)], []));
        Assert.Throws<RefusalException>(() => _stores.AddCredential(Second));
    }

    [Fact]
    public void Store_of_another_machine_gets_a_dated_credential_with_a_new_secret()
    {
        Enable();
        var path = XksStores.PathOf("Team-1_a");
        var own = _stores.Add(path, ["Key-1_a.b"], []);
        _stores.Remove(path);
        new EndpointFiles(_layout).Records.Change(all => all.With(XksStore.Kind, own with { Machine = "other" }));

        var added = _stores.AddCredential(path);

        Assert.Equal([own.Credentials[0], added], Assert.Single(_stores.Read().Stores).Credentials);
        Assert.NotEqual(own.Credentials[0].Secret, added.Secret);
        Assert.Equal(new TestClock().Now, added.Created);
    }

    [Fact]
    public void Remove_advises_xks_enable_without_a_proxy()
    {
        var refusal = Assert.Throws<RefusalException>(() => _stores.Remove(First));

        Assert.EndsWith($"xks enable --help --dir {_layout.Root}", refusal.Remedy, StringComparison.Ordinal);
    }

    private void Enable() => XksSetup.FileOf(_layout).Change(_ => new XksRecord(XksRecord.CurrentFormat, "c", "[::1]:1", "c", "k", "u", "p"));
}
