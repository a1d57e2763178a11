using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;
using Strongroom.Manage.Tests.Deployment.Disk.Processes;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Migrations;

public sealed class FirstReleaseFilesTests : EmptyDeployment
{
    private const string KeyStores = """{"Stores":[{"Path":"/shop","Credentials":[],"Keys":["key"],"Principals":[]}]}""";

    [Fact]
    public void Conversion_renames_the_old_files_but_not_those_that_stay_in_use()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Seal("xks/xks.sealed", "xks", KeyStores);
        Assert.True(FirstReleaseFiles.Exist(Layout));

        Assert.Single(Convert().Committed.All(XksStore.Kind));

        Assert.False(FirstReleaseFiles.Exist(Layout));
        Assert.All(["endpoint/identities.sealed.imported", "endpoint/root.key", "xks/xks.sealed"], file => Assert.True(Has(file)));
    }

    [Fact]
    public void Stores_of_a_proxy_without_an_endpoint_become_records_once()
    {
        Seal("xks/xks.sealed", "xks", KeyStores);
        Assert.True(FirstReleaseFiles.Exist(Layout));

        var local = Convert();

        using var root = ServerRoot.Open(At("endpoint/root.key"));
        var store = Assert.Single(local.Committed.All(XksStore.Kind));
        Assert.Equal(("/shop", root.Id, RecordHome.File), (store.Path, store.Machine, local.Home));
        Assert.Equal(PrivateFile.OwnerOnlyDirectory, File.GetUnixFileMode(At("endpoint")));
        Assert.False(FirstReleaseFiles.Exist(Layout));
    }

    [Theory]
    [InlineData("xks", KeyStores, "endpoint/endpoint.json")]
    [InlineData("xks", KeyStores, "kms/kms.json")]
    [InlineData("xks", """{"Stores":[]}""", "other")]
    [InlineData("xks", "{}", "other")]
    [InlineData("damaged", KeyStores, "other")]
    public void File_of_the_proxy_is_ignored_if_it_has_no_stores_or_the_records_are_only_lost(string purpose, string json, string otherFile)
    {
        Seal("xks/xks.sealed", purpose, json);
        Put(otherFile);

        Assert.False(FirstReleaseFiles.Exist(Layout));
    }

    [Fact]
    public void Files_in_a_folder_that_the_servers_can_write_are_ignored()
    {
        Guest.SkipWithoutAcls();
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));

        SharedFolder.Share(At("endpoint"), UnixUser.Own, Guest.Id, canWrite: true);

        Assert.False(FirstReleaseFiles.Exist(Layout));
    }

    [Theory]
    [InlineData("endpoint/root.key", "other")]
    [InlineData("endpoint/sessions.key", "endpoint/sessions.key")]
    public void Sessions_stay_valid_under_their_own_key_or_else_the_root_key(string keyFile, string added)
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Put(added, new string('k', 32));
        var key = File.ReadAllBytes(At(keyFile));

        Assert.Equal(key, Assert.Single(Convert().Committed.All(SessionKey.Kind)).Key);
    }

    [Theory]
    [InlineData("other", "customer\nits key\n")]
    [InlineData("endpoint", "own\nown key\n")]
    public void Endpoint_keeps_its_names_and_origins_and_prefers_its_own_ca(string folderOfCa, string authority)
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        new EndpointFiles(Layout).Write(new(1, "127.0.0.1", 2226, "xx-test-1", PlainHttp: false) { Names = "name", Origins = "origin" });
        Put("customer/customerCA.crt", "customer");
        Put("customer/customerCA.key", "its key");
        Put($"{folderOfCa}/authority.crt", "own");
        Put($"{folderOfCa}/authority.key", "own key");

        var records = Convert().Committed;

        string[] settings = [Setting.EndpointNames, Setting.EndpointOrigins, Setting.EndpointAuthority];
        Assert.Equal(["name", "origin", authority], settings.Select(name => Setting.Read(records, name)));
    }

    [Fact]
    public void Restored_files_are_converted_where_they_wait()
    {
        Seal("restored-kms/endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Put("customer/customerCA.crt", "customer");
        Put("customer/customerCA.key", "its key");

        DirectoryMigrations.RunOnRestored(Layout, TimeProvider.System);

        var records = new EndpointFiles(Layout.RestoredKms).Records.Read();
        Assert.Equal("111122223333", Assert.Single(records.Identities()!.Accounts));
        Assert.Equal("customer\nits key\n", Setting.Read(records, Setting.EndpointAuthority));
        Assert.False(Has("endpoint"));
    }

    [Fact]
    public void Restored_endpoint_whose_ca_is_not_in_the_backup_gets_a_new_one()
    {
        Seal("restored-kms/endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));

        DirectoryMigrations.RunOnRestored(Layout, TimeProvider.System);

        var pem = Setting.Read(new EndpointFiles(Layout.RestoredKms).Records.Read(), Setting.EndpointAuthority);
        using var authority = X509Certificate2.CreateFromPem(pem, pem);
        Assert.True(authority.HasPrivateKey);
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

        var records = Convert().Committed;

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

        var local = Convert();

        Assert.Equal((home, isFrozen), (local.Home, local.IsWithdrawn));
        Assert.Equal(isFrozen ? "444455556666" : "111122223333", Assert.Single(local.Committed.Identities()!.Accounts));
        Assert.Equal(isShared ? IdentitiesOf("444455556666") : null, Setting.Read(local.Committed, Setting.CommonIdentities));
    }

    [Fact]
    public void Conversion_leaves_no_secret_of_the_endpoint_in_use()
    {
        new EndpointFiles(Layout).Records.Update(local => local with { Revision = 1 });
        var names =
            "identities.sealed identities-common.sealed identities.frozen sessions.key console-logins.sealed authority.crt authority.key authority.shared";
        string[] files = [Put("kmip/kmip.sealed"), .. names.Split(' ').Select(name => Put($"endpoint/{name}"))];

        Convert();

        Assert.All(files, file => Assert.Equal((false, true), (Has(file), Has(file + ".imported"))));
    }

    [Fact]
    public void File_that_was_encrypted_for_another_purpose_is_refused()
    {
        Seal("endpoint/identities.sealed", "other", IdentitiesOf("111122223333"));

        Assert.Throws<IdentityException>(() => Convert());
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
        Convert();

        new XksSetup(Layout, TimeProvider.System).Move(IPAddress.Loopback, IPAddress.IPv6Loopback);

        var (proxy, stores) = new XksStores(Layout, TimeProvider.System).Read();
        Assert.Equal(("[::1]:443", "/shop"), (proxy.Listens, Assert.Single(stores).Path));
    }

    [Fact]
    public void Withdrawn_server_keeps_its_own_users_when_it_has_no_shared_ones()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        Put("endpoint/identities.frozen");

        var records = Convert().Committed;

        Assert.Equal("111122223333", Assert.Single(records.Identities()!.Accounts));
    }

    [Fact]
    public void Console_password_belongs_to_its_user_and_to_this_machine()
    {
        Seal("endpoint/identities.sealed", "identities", IdentitiesOf("111122223333"));
        var machine = Seal("endpoint/console-logins.sealed", "console-logins", """{"logins":[{"user_id":"AIDA1"}]}""");

        var writes = RecordSet.Empty.WritesTo(Convert().Committed);

        var login = Assert.Single(writes, write => write.Path == $"console-logins/AIDA1/{machine}");
        Assert.Equal($$"""{"user_id":"AIDA1","machine":"{{machine}}"}""", Encoding.UTF8.GetString(login.Content!));
    }

    [Fact]
    public void Lost_root_key_is_not_replaced_by_a_new_one()
    {
        Put("endpoint/identities.sealed");

        Assert.Throws<IdentityException>(() => Convert());

        Assert.False(Has("endpoint/root.key"));
    }

    private LocalRecords Convert()
    {
        FirstReleaseFiles.Convert(Layout, new EndpointFiles(Layout).ReadCustomerAuthority());
        return new EndpointFiles(Layout).Records.Local;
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
