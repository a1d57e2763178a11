using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Xks;

namespace Strongroom.Manage.Tests.Deployment.Disk.Processes;

public sealed class ServersFoldersTests : EmptyDeployment
{
    private string?[] _ofConsole = [];

    private ServersFolders Folders => new(Layout, Guest.Id, () => _ofConsole);

    private LentFiles Lent => new(Layout);

    [Fact]
    public void Prepare_shares_only_the_folders_of_the_servers()
    {
        Guest.SkipWithoutAcls();
        Put("kms/records/kms.db");
        Put("console/notes");
        Put("hsms/one/root.key");
        Put("endpoint/env", "outdated");
        Put("endpoint-env", "current");

        Folders.Prepare();

        Assert.All(Rights("servers", "trail", "commands", "kms", "kms/records", "console"), rights => Assert.Equal("rwx", rights));
        Assert.Equal(["rw", "rx"], Rights("kms/records/kms.db", "lent"));
        Assert.All(Rights(".", "hsms", "hsms/one/root.key", "clusters", "customer", "ceremony"), rights => Assert.Equal("", rights));
        Assert.False(Has("xks"));
        Assert.Equal("current", Text("endpoint-env"));

        // The mode's group bits limit the ACL, and the servers must read a command's event.
        new CommandEvents(Layout).Begin([]).Dispose();
        var logged = Assert.Single(Directory.GetFiles(At("commands")));
        Assert.True(File.GetUnixFileMode(logged).HasFlag(UnixFileMode.GroupRead));
    }

    [Fact]
    public void Prepare_moves_the_files_of_a_deployment_with_one_user()
    {
        Guest.SkipWithoutAcls();
        Put("kms-anchor", "anchor");
        Put("endpoint/env", "of the owner");
        Put("trail/first", "call");
        Put("env", """if [ -r "$STRONGROOM_DIR/endpoint/env" ]; then . "$STRONGROOM_DIR/endpoint/env"; fi""");
        Put("customer/customerCA.crt", "certificate");
        Put("customer/customerCA.key", "key");

        Folders.Prepare();

        Assert.Equal(("anchor", "of the owner", "call"), (Text("servers/kms-anchor"), Text("endpoint-env"), Text("trail/first")));
        Assert.False(Has("kms-anchor") || Has("endpoint/env"));
        Assert.Contains("/endpoint-env", Text("env"), StringComparison.Ordinal);
        Assert.Null(new EndpointFiles(Layout).ReadCustomerAuthority());
        Assert.Equal(["rwx", "rw", ""], Rights("endpoint", "trail/first", "endpoint-env"));

        // The owner's shell runs this file, and the servers can now write in that folder.
        File.Delete(At("endpoint-env"));
        Put("endpoint/env", "of the servers");
        Folders.Prepare();
        Assert.False(Has("endpoint-env"));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Prepare_lends_the_files_in_the_settings_only_if_the_servers_could_not_change_these(bool hadOwnUser, bool isLent)
    {
        Guest.SkipWithoutAcls();
        var key = Put("customer/console.key", "key");
        _ofConsole = [null, "", key];
        if (hadOwnUser)
        {
            Directory.CreateDirectory(Layout.Servers);
        }

        Folders.Prepare();

        Assert.Equal(isLent, Lent.Find(key) != key);
        Assert.Equal(isLent ? "r" : "", Guest.RightsOn(Lent.Find(key)).Replace("x", "", StringComparison.Ordinal));
        Assert.Equal("key", Text(Lent.Find(key)));
    }

    [Fact]
    public void Follow_shares_folders_that_were_created_later()
    {
        Guest.SkipWithoutAcls();
        Folders.Prepare();
        Directory.Delete(At("trail"));
        Directory.Delete(At("commands"));
        Put("xks/notes");

        Folders.ShareNewFolders();

        Assert.Equal(["rwx", "rwx", "rwx", "rw"], Rights("trail", "commands", "xks", "xks/notes"));
    }

    [Fact]
    public void Follow_does_not_bring_back_a_removed_deployment()
    {
        new ServersFolders(new Layout(At("removed")), Guest.Id, () => []).ShareNewFolders();

        Assert.False(Has("removed"));
    }

    [Fact]
    public void Loan_ends_when_it_is_old_and_valid_settings_do_not_name_it()
    {
        Guest.SkipWithoutAcls();
        var invalid = new ServersFolders(Layout, Guest.Id, () => throw new RefusalException("invalid"));
        invalid.Prepare();
        string[] files = [Put("customer/named"), Put("customer/old"), Put("customer/new")];
        foreach (var (file, minutes) in files.Zip(new[] { 6, 6, 1 }))
        {
            File.SetLastWriteTimeUtc(Lent.Lend(file) + ".source", DateTime.UtcNow.AddMinutes(-minutes));
        }

        invalid.DeleteUnusedCopies();
        Assert.All(files, file => Assert.NotEqual(file, Lent.Find(file)));

        _ofConsole = [files[0]];
        Folders.DeleteUnusedCopies();
        Assert.Equal(files[1], Assert.Single(files, file => Lent.Find(file) == file));
    }

    [Fact]
    public void Prepare_lends_each_file_of_the_kms_and_the_proxy_when_other_settings_are_invalid()
    {
        Guest.SkipWithoutAcls();
        string[] files = [.. "abcdefghi".Select(name => Put($"customer/{name}"))];
        Directory.CreateDirectory(At("kms"));
        var record = new KmsRecord(1, ClusterA, "server", ProxyAuthorities: files[0])
        {
            ProxyClientCertificate = files[1],
            ProxyClientKey = files[2],
            ClusterClientCertificate = files[3],
            ClusterClientKey = files[4],
            AttestationAuthorities = files[5],
        };
        new KmsFiles(Layout).Write(record);
        Directory.CreateDirectory(At("xks"));
        var proxy = new XksRecord(1, ClusterA, "127.0.0.1:1", files[6], files[7], "user", "password");
        XksSetup.FileOf(Layout).Change(_ => proxy with { ClientAuthority = files[8] });

        new ServersFolders(Layout, Guest.Id, () => throw new RefusalException("invalid")).Prepare();
        Assert.All(files, file => Assert.NotEqual(file, Lent.Find(file)));

        Array.ForEach(files, file => File.SetLastWriteTimeUtc(Lent.Find(file) + ".source", DateTime.UtcNow.AddDays(-1)));
        Folders.DeleteUnusedCopies();
        Assert.All(files, file => Assert.NotEqual(file, Lent.Find(file)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Key_for_etcd_is_taken_back_although_the_settings_name_it(bool isStart)
    {
        Guest.SkipWithoutAcls();
        Folders.Prepare();
        var key = Put("customer/etcd.key");
        _ofConsole = [key];
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), $$"""{"store":"etcd://127.0.0.2:1/{{ClusterA}}?ca=/a&cert=/b&key={{key}}"}""");
        var copy = Lent.Lend(key);
        Action run = isStart ? Folders.Prepare : Folders.DeleteUnusedCopies;

        run();

        Assert.False(Has(copy));
    }

    [Theory]
    [InlineData("endpoint/endpoint.json", true)]
    [InlineData("xks/xks.json", true)]
    [InlineData("endpoint/endpoint.removed", false)]
    public void HasServers_needs_an_endpoint_or_a_proxy(string file, bool hasServers)
    {
        Put(file);

        Assert.Equal(hasServers, ServersFolders.HasServers(Layout));
    }

    [Fact]
    public void Members_of_a_foreign_etcd_stay_lent()
    {
        Directory.CreateDirectory(Layout.Servers);
        Lent.CreateFolderOnce(() => []);
        Deploy(First);
        Put(Layout.HsmSettings(First.Id), $$"""{"store":"etcd://127.0.0.2:1/{{ClusterA}}?ca=/a&cert=/b&key=/c"}""");
        var copy = Lent.Lend(Put($"hsms/{HsmA}/etcd-members.json", "{}"));
        File.SetLastWriteTimeUtc(copy + ".source", DateTime.UtcNow.AddDays(-1));

        Folders.DeleteUnusedCopies();

        Assert.True(Has(copy));
    }

    [Theory]
    [InlineData("xks/trail")]
    [InlineData("console/trail")]
    [InlineData("commands/trail")]
    [InlineData("servers/trail")]
    public void Link_to_the_trail_is_an_obstacle_outside_the_folder_of_the_kms(string link)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(link))!);
        File.CreateSymbolicLink(At(link), "../trail");

        Assert.NotNull(ServersFolders.FindObstacle(Layout));
    }

    [Fact]
    public void Deployment_may_itself_be_a_link()
    {
        Directory.CreateSymbolicLink(At("link"), Layout.Customer);

        var obstacle = ServersFolders.FindObstacle(new Layout(At("link")));

        Assert.DoesNotContain("is a link", obstacle ?? "", StringComparison.Ordinal);
    }

    private string[] Rights(params string[] paths) => Array.ConvertAll(paths, path => Guest.RightsOn(At(path)));
}
