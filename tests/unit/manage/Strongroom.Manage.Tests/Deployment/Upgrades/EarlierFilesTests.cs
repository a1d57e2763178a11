using System.Net;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Deployment.Upgrades;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Upgrades;

public sealed class EarlierFilesTests : EmptyDeployment
{
    [Fact]
    public void Retire_renames_the_old_files_but_not_those_that_stay_in_use()
    {
        var files = new EarlierFiles(Layout);
        Assert.Null(files.Read());
        foreach (var name in new[] { "endpoint/identities.sealed", "endpoint/root.key", "vault/vault.sealed", "xks/xks.sealed" })
        {
            Put(name);
        }

        Assert.True(files.Exist);

        files.Retire();

        Assert.Equal("identities.sealed.imported root.key", Names("endpoint"));
        Assert.Equal(("vault.sealed.imported", "xks.sealed"), (Names("vault"), Names("xks")));
    }

    [Fact]
    public void Stores_of_the_XKS_proxy_count_unless_the_endpoint_has_only_lost_its_copy()
    {
        Seal("xks/xks.sealed", "xks", """{"Stores":[{"Path":"/shop","Credentials":[],"Keys":["key"],"Principals":[]}]}""");
        var files = new EarlierFiles(Layout);

        var alone = files.Read()!;

        using var root = ServerRoot.Open(At("endpoint/root.key"));
        var store = Assert.Single(alone.Committed.All(XksStore.Kind));
        Assert.Equal(("/shop", root.Id, RecordHome.File), (store.Path, store.Machine, alone.Home));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("endpoint")));

        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 7, "xx-test-1", PlainHttp: true));
        Assert.Null(files.Read());

        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Assert.Single(files.Read()!.Committed.All(XksStore.Kind));
    }

    [Fact]
    public void Services_keep_their_ports_tokens_and_secrets_and_belong_to_this_machine()
    {
        var machine = Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Seal("kmip/kmip.sealed", "kmip", """{"Listens":"0.0.0.0:5697"}""");
        Seal(
            "vault/vault.sealed",
            "vault",
            """
            {"Listens":"127.0.0.1:8201","Region":"xx-west-1","Key":"alias/vault",
            "Tokens":[{"Hash":"0123456789abcdef01","UserId":"AIDA1","Name":"web","Created":"2030-01-01T00:00:00+00:00"}],
            "Secrets":[{"Mount":"secret","Id":"db","Key":"key","Ciphertext":"text","Created":"2030-01-01T00:00:00+00:00"}]}
            """
        );

        var records = new EarlierFiles(Layout).Read()!.Committed;

        ServiceSettings[] services = [new("kmip", machine, 5697), new("vault", machine, 8201) { Region = "xx-west-1", Key = "alias/vault" }];
        Assert.Equal(services, records.All(ServiceSettings.Kind));
        Assert.Equal(new VaultToken("0123456789abcdef01", "AIDA1", "web", Now, machine), Assert.Single(records.All(VaultToken.Kind)));
        Assert.Equal(new VaultSecret("secret", "db", "key", "text", Now, machine), Assert.Single(records.All(VaultSecret.Kind)));
    }

    [Theory]
    [InlineData(false, false, RecordHome.File)]
    [InlineData(true, false, RecordHome.SharedKms)]
    [InlineData(true, true, RecordHome.SharedKms)]
    public void Records_say_whether_the_server_shared_its_users_and_was_withdrawn(bool isShared, bool isFrozen, RecordHome home)
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Seal(isShared ? "endpoint/identities-common.sealed" : "endpoint/unused", "common identities", IdentitiesOf("444455556666"));
        Put(isFrozen ? "endpoint/identities.frozen" : "endpoint/unused");

        var local = new EarlierFiles(Layout).Read()!;

        Assert.Equal((home, isFrozen), (local.Home, local.IsWithdrawn));
        Assert.Equal(isFrozen ? "444455556666" : "111122223333", Assert.Single(local.Committed.Identities()!.Accounts));
        Assert.Equal(isShared ? IdentitiesOf("444455556666") : null, Setting.Read(local.Committed, Setting.CommonIdentities));
    }

    [Fact]
    public void Sessions_stay_valid_under_their_own_key_or_else_the_root_key()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        var files = new EarlierFiles(Layout);
        Assert.Equal(File.ReadAllBytes(At("endpoint/root.key")), Assert.Single(files.Read()!.Committed.All(SessionKey.Kind)).Key);

        Put("endpoint/sessions.key", new string('k', 32));

        Assert.Equal(File.ReadAllBytes(At("endpoint/sessions.key")), Assert.Single(files.Read()!.Committed.All(SessionKey.Kind)).Key);
    }

    [Theory]
    [InlineData(0, 0, false, true)]
    [InlineData(0, 1, false, false)]
    [InlineData(0, 1, true, true)]
    [InlineData(1, 0, true, false)]
    public void Files_stay_until_the_records_have_replaced_them(long revision, long version, bool hasKms, bool stay)
    {
        Put("endpoint/identities.sealed");
        var earlier = new EarlierReleases(Layout);

        earlier.RetireIfImported(LocalRecords.Empty with { Revision = revision, Version = version }, hasKms);

        Assert.Equal(stay, earlier.HasEndpointFiles);
    }

    [Fact]
    public void Endpoint_keeps_its_names_and_origins_and_prefers_its_own_ca()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 2226, "xx-test-1", PlainHttp: false) { Names = "name", Origins = "origin" });
        Put("customer/customerCA.crt", "customer");
        Put("customer/customerCA.key", "its key");

        Assert.Equal("name origin customer\nits key\n", $"{Read(Setting.EndpointNames)} {Read(Setting.EndpointOrigins)} {Read(Setting.EndpointAuthority)}");

        Put("endpoint/authority.crt", "own");
        Put("endpoint/authority.key", "own key");
        Assert.Equal("own\nown key\n", Read(Setting.EndpointAuthority));

        string? Read(string name) => Setting.Read(new EarlierFiles(Layout).Read()!.Committed, name);
    }

    [Fact]
    public void Retire_leaves_no_secret_of_the_endpoint_in_use()
    {
        var names =
            "identities.sealed identities-common.sealed identities.frozen sessions.key console-logins.sealed authority.crt authority.key authority.shared";
        string[] files = [Put("kmip/kmip.sealed"), .. names.Split(' ').Select(name => Put($"endpoint/{name}"))];

        new EarlierFiles(Layout).Retire();

        Assert.All(files, file => Assert.Equal((false, true), (Has(file), Has(file + ".imported"))));
    }

    [Fact]
    public void Servers_count_as_an_earlier_release_only_without_a_socket_for_records()
    {
        var earlier = new EarlierReleases(Layout);
        using var servers = new UnixSocketServer(Layout.ServersSocket, backlog: 8);
        Refused("still run an earlier release", earlier.RequireUnused);
        var refusal = Assert.Throws<RefusalException>(earlier.RequireUnused);
        Assert.Equal($"strongroom up --dir {Layout.Root}", refusal.Remedy);

        using var records = new UnixSocketServer(Layout.RecordsSocket, backlog: 8);
        earlier.RequireUnused();
    }

    [Fact]
    public void File_that_was_encrypted_for_another_purpose_is_refused()
    {
        Seal("endpoint/identities.sealed", "other", IdentitiesOf("111122223333"));

        Assert.Throws<IdentityException>(() => new EarlierFiles(Layout).Read());
    }

    [Fact]
    public void Stores_of_the_XKS_proxy_survive_a_change_of_its_settings()
    {
        Seal(
            "xks/xks.sealed",
            "xks",
            """
            {"Format":1,"Cluster":"c","Listens":"127.0.0.1:443","Certificate":"c","CertificateKey":"k","User":"u",
            "Password":"p","Stores":[{"Path":"/shop","Credentials":[],"Keys":["key"],"Principals":[]}]}
            """
        );
        new EndpointFiles(Layout).CreateFolder();

        new XksSetup(Layout, TimeProvider.System).Move(IPAddress.Loopback, IPAddress.IPv6Loopback);

        var (proxy, stores) = new XksStores(Layout, TimeProvider.System).Read();
        Assert.Equal(("[::1]:443", "/shop"), (proxy.Listens, Assert.Single(stores).Path));
    }

    [Fact]
    public void Withdrawn_server_keeps_its_own_users_when_it_has_no_shared_ones()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Put("endpoint/identities.frozen");

        var records = new EarlierFiles(Layout).Read()!.Committed;

        Assert.Equal("111122223333", Assert.Single(records.Identities()!.Accounts));
    }

    [Fact]
    public void Console_password_belongs_to_its_user_and_to_this_machine()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        var machine = Seal("endpoint/console-logins.sealed", "console-logins", """{"logins":[{"user_id":"AIDA1"}]}""");

        var writes = RecordSet.Empty.WritesTo(new EarlierFiles(Layout).Read()!.Committed);

        var login = Assert.Single(writes, write => write.Path == $"console-logins/AIDA1/{machine}");
        Assert.Equal($$"""{"user_id":"AIDA1","machine":"{{machine}}"}""", Encoding.UTF8.GetString(login.Content!));
    }

    [Fact]
    public void Lost_root_key_is_not_replaced_by_a_new_one()
    {
        Put("endpoint/identities.sealed");

        Assert.Throws<IdentityException>(() => new EarlierFiles(Layout).Read());

        Assert.False(Has("endpoint/root.key"));
    }

    [Fact]
    public void Files_still_count_when_their_retirement_fails_halfway()
    {
        Put("endpoint/identities.sealed");
        Put("kmip/kmip.sealed");
        Put("kmip/kmip.sealed.imported/obstacle");
        var files = new EarlierFiles(Layout);

        Assert.NotNull(Record.Exception(files.Retire));

        Assert.True(files.Exist);
    }

    private static string IdentitiesOf(string account) => $$"""{"format":1,"accounts":["{{account}}"],"users":[]}""";

    // Returns the id of the folder's root key.
    private string Seal(string name, string purpose, string json)
    {
        var file = Put(name);
        using var root = ServerRoot.OpenOrCreate(Path.Combine(Path.GetDirectoryName(file)!, "root.key"));
        File.WriteAllBytes(file, root.Seal(purpose, Encoding.UTF8.GetBytes(json)));
        return root.Id;
    }
}
