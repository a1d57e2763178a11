using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Backups.Contents;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Deployment.Servers.Endpoint.Certifying;
using Strongroom.Deployment.Servers.XksServing;
using Strongroom.Store;
using Strongroom.Xks;
using ClusterId = Strongroom.Deployment.ClusterId;
using HsmId = Strongroom.Deployment.HsmId;

namespace Strongroom.Manage.Tests.Deployment.Backups;

public sealed class KmsInBackupsTests : IDisposable
{
    private static readonly DeployedCluster Cluster = new(ClusterId.New().Value, "FIPS", default);
    private readonly TemporaryDirectory _folder = new();

    private Layout Layout => new(_folder.Path);

    private KmsInBackups Kms => new(Layout);

    [Theory]
    [InlineData("kms/first-identity.sealed", true, 2)]
    [InlineData("kms/records/anchor", true, 2)]
    [InlineData("kms/time.json", true, 1)]
    [InlineData("kms/first-identity.sealed", false, 1)]
    public async Task Backup_is_repeated_when_a_needed_file_appears_meanwhile(string name, bool withKms, int expectedAttempts)
    {
        var (backup, attempts) = (Path.Combine(Layout.Root, "backup"), 0);
        Directory.CreateDirectory(Path.Combine(Layout.Root, "kms", "records"));
        PrivateFile.Write(Path.Combine(Layout.Root, "kms", "kms.json"), $$"""{"format":1,"cluster":"{{Cluster.Cluster}}","server":"kms-1"}""");

        var hasFile = await Kms.WriteAsync(
            Cluster,
            withKms,
            backup,
            parts =>
            {
                attempts++;
                File.Open(backup, FileMode.CreateNew).Dispose();
                File.Create(Path.Combine(Layout.Root, name)).Dispose();
                return Task.FromResult(parts?.Files.Any(file => file.Name == name) == true);
            },
            TestContext.Current.CancellationToken
        );

        Assert.Equal((expectedAttempts, expectedAttempts > 1), (attempts, hasFile));
    }

    [Fact]
    public async Task Backup_has_the_list_of_records_that_were_set_aside()
    {
        CreateKms(Layout.Root, Cluster.Cluster);
        Directory.CreateDirectory(Path.Combine(Layout.Root, "kms", "records"));
        PrivateFile.Write(Path.Combine(Layout.Root, "kms", "records", "set-aside"), "keys/xx-central-1/id");

        var parts = await Kms.WriteAsync(Cluster, withKms: true, "backup", Task.FromResult, TestContext.Current.CancellationToken);

        Assert.Contains(parts!.Value.Files, file => file.Name == "kms/records/set-aside");
    }

    // A restore was interrupted when the HSM had loaded the backup, but before the KMS's files were in place.
    [Fact]
    public void Install_keeps_the_users_of_the_backup_when_an_endpoint_was_created_meanwhile()
    {
        Write(Kms.WaitingFolder, "endpoint", "restored users");
        Write(Kms.WaitingFolder, "kms", "restored records");
        Write(Layout.Root, "endpoint", "new users");

        for (var repeated = 0; repeated < 2; repeated++)
        {
            Assert.Equal(Problem.KmsInTheWay, Assert.Throws<RefusalException>(() => Kms.Install(Cluster, null, TimeProvider.System)).Problem);
            Assert.Equal("restored users", Read(Kms.WaitingFolder, "endpoint"));
            Assert.Equal("restored records", Read(Kms.WaitingFolder, "kms"));
            Assert.Equal("new users", Read(Layout.Root, "endpoint"));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Backup_of_a_machine_without_a_server_has_the_shared_records_and_not_its_own_endpoint(bool hasKms)
    {
        var hsm = HsmId.New();
        Directory.CreateDirectory(Layout.Hsm(hsm));
        PrivateFile.Write(Layout.HsmSettings(hsm), $$"""{"store":"etcd://10.0.0.1:2379/{{Cluster.Cluster}}?ca=/a"}""");
        DeploymentFile.Change(Layout, deployment =>
            deployment with
            {
                Clusters = [Cluster],
                Hsms = [new HsmRecord(hsm.Value, Cluster.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing();
        var store = hasKms ? $"etcd://10.0.0.1:2379/{Cluster.Cluster}-kms?ca=/a" : "";

        var kms = new KmsInBackups(Layout) { SharedStores = new OneStore(store) };
        var parts = await kms.WriteAsync(Cluster, withKms: true, "backup", Task.FromResult, TestContext.Current.CancellationToken);

        Assert.Equal(store, parts?.Store ?? "");
        Assert.DoesNotContain(parts?.Files ?? [], file => file.Name.StartsWith("endpoint/", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", false, null)]
    [InlineData("endpoint", false, "--replace-endpoint")]
    [InlineData("xks", false, "--replace-endpoint")]
    [InlineData("endpoint", true, null)]
    [InlineData("the cluster's KMS", false, null)]
    [InlineData("another KMS", true, "another --dir")]
    public void Restore_is_refused_at_once_when_its_KMS_has_no_room(string present, bool replacesEndpoint, string? remedy)
    {
        if (present.EndsWith("KMS", StringComparison.Ordinal))
        {
            CreateKms(Layout.Root, present == "another KMS" ? ClusterId.New().Value : Cluster.Cluster);
        }
        else
        {
            Write(Layout.Root, present, "");
        }

        var refusal = (RefusalException?)Record.Exception(() => Kms.RequireRoom(Cluster.Cluster, replacesEndpoint));

        Assert.Equal(remedy is null, refusal is null);
        Assert.Contains(remedy ?? "", refusal?.Remedy ?? "", StringComparison.Ordinal);
        Assert.False(Directory.Exists(Kms.WaitingFolder));
    }

    [Fact]
    public void Present_KMS_is_moved_aside_with_its_anchor_and_the_folders_that_the_backup_lacks()
    {
        CreateKms(Layout.Root, Cluster.Cluster);
        Write(Layout.Root, "endpoint", "present users");
        Write(Layout.Root, "xks", "present proxy");
        File.WriteAllText(new KmsFiles(Layout).AnchorCopy, "");
        Assert.False(Kms.TryReserve(Cluster));
        Assert.True(Kms.TryReserve(Cluster, replacesKms: true));
        Assert.Null(Kms.SetAside(TimeProvider.System)); // The HSM has not restored anything yet.
        Write(Kms.WaitingFolder, "kms", "restored records");

        var aside = Kms.SetAside(TimeProvider.System)!;
        Kms.Install(Cluster, null, TimeProvider.System);

        Assert.Equal(["endpoint", "kms", "kms-anchor", "xks"], Directory.GetFileSystemEntries(aside).Select(Path.GetFileName).Order());
        Assert.Equal(("present users", "restored records"), (Read(aside, "endpoint"), Read(Layout.Root, "kms")));
        Assert.Null(Kms.SetAside(TimeProvider.System));
    }

    [Fact]
    public void Install_creates_a_server_and_an_endpoint_but_no_user_when_the_backup_has_only_records()
    {
        Assert.True(Kms.TryReserve(Cluster));
        Directory.CreateDirectory(Path.Combine(Kms.WaitingFolder, "kms"));

        Assert.True(Kms.Install(Cluster, null, TimeProvider.System)?.Endpoint.AwaitsCertificate);

        Assert.Equal(Cluster.Cluster, new KmsFiles(Layout).Read()?.Cluster);
        Assert.Empty(new EndpointFiles(Layout).Records.Read().Folders);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Endpoint_keeps_its_address_although_the_servers_start_during_an_interrupted_install(bool wasAdopted)
    {
        var (address, waiting, files) = (TestHsm.RandomLoopback(), new RestoredKmsFolder(Layout), new EndpointFiles(Layout));
        var former = new EndpointRecord(EndpointRecord.CurrentFormat, $"{address}", 22260, EndpointRecord.DefaultRegion, PlainHttp: false);
        Assert.True(Kms.TryReserve(Cluster));
        CreateKms(Kms.WaitingFolder, Cluster.Cluster);
        new EndpointFiles(Layout.RestoredKms).CreateFolder();
        new EndpointFiles(Layout.RestoredKms).Write(former);
        XksSetup.FileOf(Layout.RestoredKms).Change(_ => new(XksRecord.CurrentFormat, "c", $"{address}:443", "c", "k", "u", "p"));

        // A folder in the place of the lock interrupts the first run after the move.
        Directory.CreateDirectory(Path.Combine(Kms.WaitingFolder, "endpoint", "endpoint.lock"));
        Assert.NotNull(Record.Exception(() => Kms.Install(Cluster, null, TimeProvider.System)));
        Directory.Delete(Path.Combine(files.Folder, "endpoint.lock"));
        Assert.False(files.Exist);
        Assert.Null(XksSetup.FileOf(Layout).ReadServed());
        using var servers = new System.Net.Sockets.TcpListener(address, former.Port);
        if (wasAdopted)
        {
            new EndpointSetup(Layout, TimeProvider.System).Adopt(null, isTrial: false, out _, waiting.FormerEndpoint.Read());
            servers.Start();
        }

        var installed = Kms.Install(Cluster, null, TimeProvider.System);

        Assert.Equal((former.Address, true), (installed?.Endpoint.Address, installed?.IsWhereItWas));
        Assert.Equal(former.Address, files.Read()?.Address);
        Assert.Equal($"{address}:443", XksSetup.FileOf(Layout).ReadServed()?.Listens);
        Assert.False(waiting.Exists);
    }

    [Theory]
    [InlineData(false, "0.0.0.0")]
    [InlineData(true, "127.0.0.77")]
    public void Trial_does_not_take_the_address_of_the_original_endpoint(bool isTrial, string expected)
    {
        Assert.True(Kms.TryReserve(Cluster));
        CreateKms(Kms.WaitingFolder, Cluster.Cluster);
        var restored = new EndpointFiles(Layout.RestoredKms);
        Directory.CreateDirectory(restored.Folder);
        restored.Write(new(EndpointRecord.CurrentFormat, "0.0.0.0", 22260, EndpointRecord.DefaultRegion, PlainHttp: false));

        Assert.Equal(expected, Kms.Install(Cluster, System.Net.IPAddress.Parse("127.0.0.77"), TimeProvider.System, isTrial)?.Endpoint.Address);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Waiting_KMS_of_another_cluster_is_kept_while_that_cluster_exists(bool exists)
    {
        var other = new DeployedCluster(ClusterId.New().Value, "FIPS", default);
        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [exists ? other : Cluster] });
        Assert.True(Kms.TryReserve(other));
        Write(Kms.WaitingFolder, "kms", "other records");

        Kms.DiscardWaiting(Cluster.Cluster);
        Assert.Null(Kms.Install(Cluster, null, TimeProvider.System));
        Assert.Equal(other.Cluster, Kms.WaitingCluster);
        Assert.True(Kms.TryReserve(other));
        Assert.Equal("other records", Read(Kms.WaitingFolder, "kms"));

        Assert.Equal(exists, Record.Exception(() => Kms.RequireRoom(Cluster.Cluster, replacesEndpoint: true)) is RefusalException);
        Assert.Equal(!exists, Kms.TryReserve(Cluster));
        Assert.Equal(exists, Directory.Exists(Path.Combine(Kms.WaitingFolder, "kms")));

        Kms.DiscardWaiting(other.Cluster);
        Assert.Equal(!exists, Directory.Exists(Kms.WaitingFolder));
    }

    [Fact]
    public void Present_KMS_is_not_moved_aside_when_the_restore_may_not_replace_it()
    {
        Assert.True(Kms.TryReserve(Cluster, replacesKms: true));
        Write(Kms.WaitingFolder, "kms", "restored records");
        CreateKms(Layout.Root, Cluster.Cluster);

        Assert.Null(Kms.SetAside(TimeProvider.System));
        Assert.NotNull(new KmsFiles(Layout).Read());
    }

    [Fact]
    public void Accounts_of_a_replaced_endpoint_are_noted()
    {
        new EndpointSetup(Layout, TimeProvider.System).CreateIfMissing();
        string[] accounts = [.. new EndpointFiles(Layout).Identities.Read().Record.Accounts];
        Assert.True(Kms.TryReserve(Cluster));
        Write(Kms.WaitingFolder, "kms", "restored records");

        Assert.NotNull(Kms.SetAside(TimeProvider.System));

        Assert.Equal(string.Join('\n', accounts) + "\n", File.ReadAllText(Layout.ReplacedAccountsFile));
    }

    [Fact]
    public async Task Backup_of_another_cluster_has_no_part_of_the_KMS()
    {
        CreateKms(Layout.Root, Cluster.Cluster);

        Assert.Null(await Kms.FindStoreAsync(new(ClusterId.New().Value, "FIPS", default), TestContext.Current.CancellationToken));
        Assert.Equal(new KmsFiles(Layout).Store, await Kms.FindStoreAsync(Cluster, TestContext.Current.CancellationToken));
    }

    [Fact]
    public void KMS_from_etcd_is_no_longer_shared_on_SQLite_and_its_files_are_not_lent()
    {
        Assert.True(Kms.TryReserve(Cluster));
        SupervisedHsms.AddKms(Layout.RestoredKms, Cluster.Cluster, isShared: true);

        Kms.Install(Cluster, TestHsm.RandomLoopback(), TimeProvider.System);

        Assert.False(new KmsFiles(Layout).Read()!.IsShared);
        Assert.Empty(Directory.GetFiles(new LentFiles(Layout).Folder));
        Assert.False(Directory.Exists(Kms.WaitingFolder));
    }

    [Theory]
    [InlineData(1, false, false, true)]
    [InlineData(1, true, false, false)]
    [InlineData(1, true, true, true)]
    [InlineData(0, true, false, true)]
    public async Task Stale_copy_is_left_out_if_the_KMS_has_it(int revision, bool isStale, bool waits, bool isKept)
    {
        var cancel = TestContext.Current.CancellationToken;
        var change = QueuedChange.Of(RecordSet.Empty, [new("folder/name", [1])]);
        var copy = LocalRecords.Empty with { Revision = revision, IsWithdrawn = isStale };
        CreateKms(Layout.Root, Cluster.Cluster);
        new EndpointFiles(Layout).Records.Update(_ => waits ? copy with { Queue = [change] } : copy);

        var parts = await Kms.WriteAsync(Cluster, withKms: true, "backup", Task.FromResult, cancel);

        Assert.Equal(isKept, parts!.Value.Files.Any(file => file.Name == "endpoint/records.sealed"));
        Assert.Contains(parts!.Value.Files, file => file.Name == "endpoint/root.key");
    }

    [Fact]
    public void Waiting_KMS_is_kept_while_only_the_API_lists_its_cluster()
    {
        using var api = ApiFile.Open(Layout);
        api.Change(record => record.With(BackupSite.Owner));
        Assert.True(Kms.TryReserve(BackupSite.Owner.ToDeployed()));
        Write(Kms.WaitingFolder, "kms", "other records");

        Assert.False(Kms.TryReserve(Cluster));
        Assert.Equal("other records", Read(Kms.WaitingFolder, "kms"));
    }

    [Fact]
    public void Refusals_name_what_is_in_the_way()
    {
        Write(Kms.WaitingFolder, "kms", "restored records");
        Write(Layout.Root, "endpoint", "new users");
        var ofEndpoint = Assert.Throws<RefusalException>(() => Kms.Install(Cluster, null, TimeProvider.System));
        CreateKms(Layout.Root, BackupSite.OtherCluster);
        var ofKms = Assert.Throws<RefusalException>(() => Kms.RequireRoom(Cluster.Cluster, replacesEndpoint: true));

        Assert.Equal("endpoint", ofEndpoint.Subject);
        Assert.EndsWith($"wait in {Kms.WaitingFolder}, because {Layout.Root} has its own endpoint.", ofEndpoint.Message, StringComparison.Ordinal);
        Assert.Contains($"has the KMS of {BackupSite.OtherCluster},", ofKms.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Install_on_etcd_shares_the_KMS_and_moves_the_CA_and_still_waits_after_a_failure(bool hasAuthority)
    {
        DeployOnEtcd();
        Assert.True(Kms.TryReserve(Cluster));
        CreateKms(Kms.WaitingFolder, Cluster.Cluster);
        var restored = new EndpointFiles(Layout.RestoredKms);
        restored.CreateFolder();
        File.WriteAllText(restored.RecordFile, "{");
        if (hasAuthority)
        {
            Directory.CreateDirectory(Layout.RestoredKms.Client);
            File.WriteAllText(restored.Authority, "restored CA");
        }

        Assert.Throws<RefusalException>(() => Kms.Install(Cluster, null, TimeProvider.System));

        Assert.True(new KmsFiles(Layout).Read()!.IsShared);
        Assert.Equal(hasAuthority, new EndpointFiles(Layout).HasAuthority);
        Assert.Equal(Cluster.Cluster, Kms.WaitingCluster);
    }

    [Fact]
    public void Folder_of_a_KMS_without_settings_and_an_endpoint_with_damaged_users_are_moved_aside()
    {
        Assert.True(Kms.TryReserve(Cluster));
        Write(Kms.WaitingFolder, "kms", "restored records");
        Write(Layout.Root, "kms", "unfinished");
        Write(Layout.Root, "endpoint", "present users");
        File.WriteAllText(Path.Combine(Layout.Root, "endpoint", "endpoint.json"), "{}");
        File.WriteAllText(Path.Combine(Layout.Root, "endpoint", "records.sealed"), "damaged");

        var aside = Kms.SetAside(TimeProvider.System)!;

        Assert.Equal(("unfinished", "present users"), (Read(aside, "kms"), Read(aside, "endpoint")));
    }

    [Fact]
    public void Only_the_endpoint_is_moved_aside_when_the_restored_KMS_is_already_in_place()
    {
        Assert.True(Kms.TryReserve(Cluster));
        CreateKms(Layout.Root, Cluster.Cluster);
        Write(Kms.WaitingFolder, "endpoint", "restored users");
        Write(Layout.Root, "endpoint", "new users");

        Assert.Equal("new users", Read(Kms.SetAside(TimeProvider.System)!, "endpoint"));
        Assert.NotNull(new KmsFiles(Layout).Read());
    }

    [Fact]
    public async Task Search_for_the_KMS_is_refused_when_etcd_does_not_answer()
    {
        var kms = new KmsInBackups(Layout) { SharedStores = new OneStore(null) };
        Assert.Null(await kms.FindStoreAsync(Cluster, BackupSite.Cancel));
        DeployOnEtcd();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => kms.FindStoreAsync(Cluster, BackupSite.Cancel));

        Assert.Equal("Cannot look for the KMS's records in etcd: no answer", refusal.Message);
    }

    [Fact]
    public async Task Large_copy_of_the_records_is_left_out()
    {
        CreateKms(Layout.Root, Cluster.Cluster);
        new EndpointFiles(Layout).Records.Update(_ => LocalRecords.Empty with { Revision = 1 });

        // Readers take the zeros for an incomplete last frame.
        var copy = Path.Combine(Layout.Root, "endpoint", "records.sealed");
        using (var file = File.OpenHandle(copy, access: FileAccess.Write))
        {
            RandomAccess.SetLength(file, 3 << 20);
        }

        Assert.False(await HasCopyOfRecordsAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task KMS_of_a_cluster_on_etcd_is_restored_there_and_read_there_once_it_is_shared(bool isShared)
    {
        DeployOnEtcd();
        var files = SupervisedHsms.AddKms(Layout, Cluster.Cluster, isShared);
        var inEtcd = $"etcd://127.0.0.1:2379/{Cluster.Cluster}-kms?ca=/a";
        var kms = new KmsInBackups(Layout) { SharedStores = new OneStore("") };

        Assert.Equal(inEtcd, kms.StoreFor(Cluster));
        Assert.Equal(isShared ? inEtcd : files.Store, await kms.FindStoreAsync(Cluster, TestContext.Current.CancellationToken));
    }

    public void Dispose() => _folder.Dispose();

    private void DeployOnEtcd()
    {
        var hsm = new HsmRecord(HsmId.New().Value, Cluster.Cluster, "127.0.0.1", "file", "a");
        Directory.CreateDirectory(Layout.Hsm(hsm.Id));
        PrivateFile.Write(Layout.HsmSettings(hsm.Id), $$"""{"store":"etcd://127.0.0.1:2379/{{Cluster.Cluster}}?ca=/a"}""");
        DeploymentFile.Change(Layout, deployment => deployment with { Clusters = [Cluster], Hsms = [hsm] });
    }

    private async Task<bool> HasCopyOfRecordsAsync()
    {
        var parts = await Kms.WriteAsync(Cluster, withKms: true, "backup", Task.FromResult, BackupSite.Cancel);
        return parts!.Value.Files.Any(file => file.Name == "endpoint/records.sealed");
    }

    private static void CreateKms(string root, string cluster) =>
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(root, "kms")).FullName, "kms.json"),
            $$"""{"format":1,"cluster":"{{cluster}}","server":"kms-1"}"""
        );

    private static void Write(string root, string folder, string text) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(root, folder)).FullName, "file"), text);

    private static string Read(string root, string folder) => File.ReadAllText(Path.Combine(root, folder, "file"));

    /// <param name="there">The only location that exists. Null if etcd does not answer.</param>
    private sealed class OneStore(string? there) : IStoreKind
    {
        public bool Handles(string location) => true;

        public ValueTask<bool> ExistsAsync(string location, CancellationToken cancel) =>
            there is null ? throw new StoreException("no answer") : ValueTask.FromResult(location == there);

        public string? Folder(string location) => null;

        public string DescribeRemoval(string location) => "";

        public ValueTask CreateAsync(string location, CancellationToken cancel) => throw new NotSupportedException();

        public ValueTask<IStore> OpenAsync(string location, CancellationToken cancel) => throw new NotSupportedException();
    }
}
