using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Deployment.Machines.Forks;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;
using Strongroom.Store.Sqlite;

namespace Strongroom.AdminCli.Tests.Machines.Forks;

/// <summary>The machine a exports its databases through the <see cref="SimulatedEtcd"/>. Only the member of b runs, and has the cluster's store.</summary>
public sealed class ForkSidesTests : IDisposable
{
    private const string Cluster = "cluster-abcdefghijk";

    private readonly TemporaryDirectory _folder = new();
    private readonly Layout _layout;
    private readonly MachineList _list;
    private readonly SideBackupFiles _backups;
    private readonly ManagedMember _other = new("b", $"{HsmAddress.Choose(new HashSet<string>())}", ResourceName.Generate());

    public ForkSidesTests()
    {
        _layout = new(_folder["dir"]);
        _layout.Create();
        var address = $"{HsmAddress.Choose(new HashSet<string> { _other.Address })}";
        var cluster = new DeployedCluster(Cluster, "NON_FIPS", default) { Member = new("a", address, "own") };
        _list = new(_layout, DeploymentFile.Change(_layout, cluster, _ => cluster));
        _list.Files.CreateIdentity("a", IPAddress.Parse(address));
        _list.SaveAndTrust([new("a", "a", address, "<a>", "own"), new("b", "b", _other.Address, "<b>", "own")]);
        Directory.CreateDirectory(Path.GetDirectoryName(_list.Data.Database)!);
        _backups = new(_layout);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ForkSides Sides => new(_layout, _list, TimeProvider.System);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Service_reports_its_progress_and_keeps_both_sides_until_admins_give_one_up()
    {
        var own = await WriteDatabaseAsync(_list.Data.Database, "head=6b k=4b objects/02=6b", "head=3b aliases/pay=3b");
        var store = await WriteStoreAsync();
        var anchor = new WitnessedHead(WitnessedHead.Own, (await own.ReadHeadsAsync(Cancel)).Cluster);
        var hsm = new HsmRecord("hsm-aaaaaaaaaaa", Cluster, _list.Member.Address, "file", "a");
        var state = Directory.CreateDirectory(_layout.Hsm(hsm.Id)).FullName;
        DeploymentFile.Change(_layout, deployment => deployment with { Hsms = [hsm] });
        var fork = new ForkFiles(state);
        var log = new StepLog();
        using var service = new ForkService(_layout, log);

        await WhileOtherRunsAsync(async () =>
        {
            fork.SaveMissing([anchor, new("backup-new", new(new(2, 7), default))]);
            await Assert.ThrowsAsync<HsmUnreachableException>(() => service.BackUpSidesOnceAsync(Cancel));
            var failed = new ForkReport("2/6")
            {
                HasHistory = true,
                Commits = 9,
                NewerBackup = "backup-new",
                Difference = new("1 HSM key, 1 alias", "1 HSM user", ""),
                HasFailed = true,
            };
            Assert.Equal(failed, _list.Notes.ReadFork());
            Assert.True(_list.Data.HasDatabase);
            Assert.False(Directory.Exists(_list.Files.DataFolderOf("reader")));

            // The saved side stays, even when the member loses it.
            File.Delete(_list.Data.Database);
            var (ownBackup, storeBackup) = (await PretendBackupAsync(own, "of-a"), await PretendBackupAsync(store, "store"));
            var outdated = await PretendBackupAsync(own, "store");
            (failed with { StoreBackup = outdated }).Write(_list);
            fork.SaveMissing([anchor, new("backup-old", new(new(2, 6), default))]);
            for (var round = 0; round < 2; round++)
            {
                await service.BackUpSidesOnceAsync(Cancel);
                Assert.Equal(failed with { NewerBackup = null, OwnBackup = ownBackup, StoreBackup = storeBackup, HasFailed = false }, _list.Notes.ReadFork());
                Assert.Equal((true, false), (_backups.Has(storeBackup), _backups.Has(outdated)));
            }

            Assert.Equal(
                "only on a: HSM key 0x02\nonly on a: alias pay\nonly in the cluster's store: HSM user bob\n",
                await File.ReadAllTextAsync(_backups.PathOf(SideBackupFiles.DifferencesFileOf(ownBackup)), Cancel)
            );

            fork.SaveMissing([]);
            await File.WriteAllTextAsync(Path.Combine(state, "abandoned-head"), $"{anchor}\n", Cancel);
            await service.BackUpSidesOnceAsync(Cancel);
            Assert.Equal(new ForkReport("2/6") { IsAbandoned = true, OwnBackup = ownBackup }, _list.Notes.ReadFork());
            Assert.False(File.Exists(Sides.OwnSide.Cluster));
            Assert.EndsWith($"It is in {_backups.PathOf(ownBackup)}", log.Last, StringComparison.Ordinal);
        });
    }

    // The anchor is the head 5a. The sequence of the chosen database is 0 if none has the lost side.
    [Theory]
    [InlineData("head=6b k=4b", "head=5a k=5a", 5)]
    [InlineData("head=4c objects/02=4c", "head=6b k=4b", 6)]
    [InlineData("head=4c objects/02=4c", "", 4)]
    [InlineData("head=5d k=5a", "", 0)]
    public async Task Lost_side_is_the_database_with_the_anchor_or_else_with_other_commits_or_else_with_own_keys(string present, string atStart, int sequence)
    {
        var anchor = (await (await WriteAsync("anchor", "head=5a", "")).ReadHeadsAsync(Cancel)).Cluster;
        await PretendBackupAsync(await WriteDatabaseAsync(_list.Data.Database, present), "of-a");
        if (atStart != "")
        {
            await PretendBackupAsync(await WriteDatabaseAsync(_list.Data.DatabaseAtStart, atStart), "of-a");
        }

        var storeBackup = await PretendBackupAsync(await WriteStoreAsync(), "store");

        await WhileOtherRunsAsync(() => Sides.BackUpBothSidesAsync(new([new(WitnessedHead.Own, anchor)], []), Cancel));

        var report = _list.Notes.ReadFork()!;
        Assert.Equal(((ulong)sequence, storeBackup), (report.Commits, report.StoreBackup!));
        Assert.Equal((sequence > 0, sequence > 0), (report.HasHistory!.Value, report.OwnBackup is not null));
    }

    [Fact]
    public async Task Side_that_was_given_up_while_the_machine_was_off_is_saved_unless_this_is_the_only_machine()
    {
        var own = await WriteDatabaseAsync(_list.Data.Database, "head=5d k=5a", "head=1b");
        var backup = await PretendBackupAsync(own, "of-a");
        await WriteStoreAsync();
        var facts = new ForkFacts([], []) { Abandoned = [(await own.ReadHeadsAsync(Cancel)).Kms] };
        var both = _list.Known;

        _list.SaveAndTrust(both[..1]);
        Assert.Null(await Sides.EndAsync(facts, Cancel));

        _list.SaveAndTrust(both);
        new ForkReport("1/1") { IsAbandoned = true }.Write(_list);
        await WhileOtherRunsAsync(async () => Assert.Equal(backup, await Sides.EndAsync(facts, Cancel)));

        Assert.Equal(new ForkReport("2/1") { IsAbandoned = true, OwnBackup = backup }, _list.Notes.ReadFork());
    }

    [Fact]
    public async Task Unreadable_database_is_given_up_only_when_the_repair_keeps_it()
    {
        var own = await WriteDatabaseAsync(_list.Data.Database, "");
        await File.WriteAllTextAsync(own.Cluster, new string('x', 8192), Cancel);
        var facts = new ForkFacts([], []) { Abandoned = [new HeadId(new(2, 7), default)] };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Sides.EndAsync(facts, Cancel));
        Assert.StartsWith("The records were not copied", refusal.Message, StringComparison.Ordinal);
        Assert.Null(_list.Notes.ReadFork());
        Assert.False(Directory.Exists(_list.Files.DataFolderOf("reader")));

        _list.Data.Suspend();
        Assert.Null(await Sides.EndAsync(facts, Cancel));
        Assert.Equal(new ForkReport("2/7") { IsAbandoned = true }, _list.Notes.ReadFork());
    }

    [Fact]
    public async Task Lost_side_is_the_copy_from_the_start_when_the_database_is_unreadable()
    {
        var damaged = await WriteDatabaseAsync(_list.Data.Database, "");
        await File.WriteAllTextAsync(damaged.Cluster, new string('x', 8192), Cancel);
        var copy = await WriteDatabaseAsync(_list.Data.DatabaseAtStart, "head=5a k=5a");
        var backup = await PretendBackupAsync(copy, "of-a");
        await PretendBackupAsync(await WriteStoreAsync(), "store");
        var facts = new ForkFacts([new(WitnessedHead.Own, (await copy.ReadHeadsAsync(Cancel)).Cluster)], []);

        await WhileOtherRunsAsync(() => Sides.BackUpBothSidesAsync(facts, Cancel));

        Assert.Equal(backup, _list.Notes.ReadFork()?.OwnBackup);
    }

    // A word such as head=5a has a path, the sequence of its commit, and a letter as its content. The CBOR has the form of an encrypted record of epoch 2.
    private static StoredRecord Parse(string word)
    {
        var sequence = byte.Parse(word.AsSpan(word.Length - 2, 1), CultureInfo.InvariantCulture);
        byte[] value = [0x86, 1, 2, 0x50, .. new byte[16], sequence, 0x4C, .. new byte[12], 0x51, (byte)word[^1], .. new byte[16]];
        return new(word[..^3], value, default);
    }

    private static async Task FillAsync(string location, string words)
    {
        if (words is "")
        {
            return;
        }

        var kind = new SqliteStoreKind();
        await kind.CreateAsync(location, Cancel);
        await using var store = await kind.OpenAsync(location, Cancel);
        IReadOnlyList<StoredRecord> records = [.. words.Split(' ').Select(Parse)];
        await StoreCopy.WriteAsync(store, AsyncEnumerable.Repeat(records, 1), Cancel);
    }

    private Task WhileOtherRunsAsync(Func<Task> test) => new OwnMember(_layout, _list, TimeProvider.System).RunAloneAsync(_other, test, Cancel);

    private Task<StorePair> WriteStoreAsync() => WriteAsync(_other.Store, "head=7s k=5a users/bob=7s", "head=2s");

    // A simulated database contains only the name of its etcd.
    private async Task<StorePair> WriteDatabaseAsync(string database, string cluster, string kms = "")
    {
        await File.WriteAllTextAsync(database, Path.GetFileName(database), Cancel);
        return await WriteAsync(Path.GetFileName(database), cluster, kms);
    }

    private async Task<StorePair> WriteAsync(string etcd, string cluster, string kms)
    {
        var stores = Directory.CreateDirectory(_folder[$"etcd-{etcd}"]).FullName;
        var side = new StorePair(Path.Combine(stores, $"{Cluster}.db"), Path.Combine(stores, $"{Cluster}-kms.db"));
        await FillAsync(side.Cluster, cluster);
        await FillAsync(side.Kms, kms);
        return side;
    }

    // No HSM runs, so a side can be saved only if its file exists.
    private async Task<string> PretendBackupAsync(StorePair side, string title)
    {
        var fingerprint = await SideComparison.FingerprintAsync(side, Cancel);
        var name = $"{Cluster}-fork-{title}-{fingerprint:x8}.backup";
        _backups.CreateFolder();
        await File.WriteAllTextAsync(_backups.PathOf(name), "", Cancel);
        return name;
    }

    private sealed class StepLog : ILogger
    {
        public string Last { get; private set; } = "";

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Last = formatter(state, exception);
    }
}
