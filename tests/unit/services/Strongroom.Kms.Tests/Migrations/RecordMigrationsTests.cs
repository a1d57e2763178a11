using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Crypto;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Migrations;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sealing;
using Strongroom.Store.Sqlite;

namespace Strongroom.Kms.Tests.Migrations;

public sealed class RecordMigrationsTests : IDisposable
{
    private const string Account = "111122223333";

    private readonly TestFolder _folder = new();
    private readonly SecretBuffer _anchorKey = SecretBuffer.Random(32);
    private readonly ClusterKeys _keys = new(new StoreClusterId("cluster-testtesttes"));

    public RecordMigrationsTests() => _keys.Add(1, SecretBuffer.Random(ClusterKeys.KeyLength));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _keys.Dispose();
        _anchorKey.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Steps_are_numbered_in_order() =>
        Assert.Equal(Enumerable.Range(1, RecordMigrations.Steps.Length), RecordMigrations.Steps.Select(step => step.Number));

    [Theory]
    [InlineData(null, 2)]
    [InlineData("0.11.0", 2)]
    [InlineData("0.12.0", 4)]
    [InlineData("0.13.0", 4)]
    public async Task New_format_waits_until_each_enrolled_server_reads_it(string? versionOfOther, int firstSkipped)
    {
        await using var store = await OpenAsync();
        var versions = RecordSet.Empty.WithOnly(ServerVersion.Kind, versionOfOther is null ? [] : [new("b", versionOfOther)]);
        await new DeploymentWriter(store).CommitAsync(store.State.Deployment, RecordSet.Empty.WritesTo(versions), Cancel);
        List<int> run = [];
        RecordMigrations.Step Step(int number) => new(number, "", (_, _, _) =>
            {
                run.Add(number);
                return Task.CompletedTask;
            });

        await RecordMigrations.RunAsync([Step(1), Step(2) with { ReadSince = new(0, 12, 0) }, Step(3)], store, await ServersAsync(store), Cancel);

        Assert.Equal(Enumerable.Range(1, firstSkipped - 1), run);
    }

    [Theory]
    [InlineData(null)]
    [InlineData((int)DeploymentStage.Importing)]
    [InlineData((int)DeploymentStage.WentBack)]
    public async Task Identities_of_release_0_1_are_split_once_even_after_an_interruption(int? interruptedIn)
    {
        string[] names = [.. Enumerable.Range(100, 300).Select(number => $"u{number}")];
        await using (var store = await OpenWithIdentitiesAsync(names))
        {
            if (interruptedIn is { } stage)
            {
                await store.ChangeAsync(set => set.Put(DeploymentHead.New(0, (DeploymentStage)stage), []), Cancel);
            }

            await Task.WhenAll(MigrateAsync(store), MigrateAsync(store));
        }

        await using var reopened = await OpenAsync();
        var sequence = reopened.Sequence;
        await MigrateAsync(reopened);

        Assert.Equal(sequence, reopened.Sequence);
        Assert.Null(reopened.State.Deployment.Identities);
        Assert.Equal(names, UsersOf(reopened));
        Assert.Equal("the CA", Setting.Read(reopened.State.Deployment.Records, Setting.EndpointAuthority));
    }

    [Fact]
    public async Task Each_machine_of_release_0_1_imports_its_unshared_changes_and_is_awaited_until_then()
    {
        await using var store = await OpenWithIdentitiesAsync("ann", "bob");
        await MigrateAsync(store);
        var servers = await ServersAsync(store);
        LocalRecords WithUsers(params string[] names) =>
            new(Setting.Write(RecordsOf(names), Setting.CommonIdentities, DocumentOf("ann", "bob")), RecordHome.SharedKms);

        await ReconcileAsync(store, "a", WithUsers("ann", "bob", "eve"));
        Assert.Contains("secrets of b are not imported", servers.Trouble, StringComparison.Ordinal);
        await ReconcileAsync(store, "b", WithUsers("ann"));

        Assert.Equal(["ann", "eve"], UsersOf(store));
        Assert.Null(servers.Trouble);
    }

    [Fact]
    public async Task Newer_copy_replaces_the_identities_of_a_store_that_went_back_to_release_0_1()
    {
        await using var store = await OpenWithIdentitiesAsync("ann", "deleted");
        await MigrateAsync(store);

        await ReconcileAsync(store, "a", new(RecordsOf("ann"), RecordHome.SharedKms) { Revision = 1 });

        Assert.Equal(["ann"], UsersOf(store));
    }

    private static string DocumentOf(params string[] names)
    {
        var users = names.Select(name =>
            $$"""{"account":"{{Account}}","name":"{{name}}","id":"AIDA{{name}}","created":"2020-01-01T00:00:00Z","keys":[],"policies":[]}"""
        );
        return $$"""{"format":1,"accounts":["{{Account}}"],"users":[{{string.Join(',', users)}}]}""";
    }

    private static RecordSet RecordsOf(params string[] names) =>
        RecordSet.Empty.WithIdentities(EarlierIdentities.Read(Encoding.UTF8.GetBytes(DocumentOf(names))));

    private static IEnumerable<string> UsersOf(RecordStore store) =>
        store.State.Deployment.Records.Identities()!.Users.Select(user => user.Name).Order(StringComparer.Ordinal);

    private async Task ReconcileAsync(RecordStore store, string server, LocalRecords local)
    {
        var copy = new DeploymentRecords(_folder.File(server));
        copy.Update(_ => local);
        var rights = new RightsGate(store, new RightsApproval(fleet: null!, store), events: null); // Asking the HSMs for an approval would fail.
        var withdrawals = new Withdrawals(store, _folder.File("records"));
        var reconciler = new CopyReconciler(store, copy, rights, withdrawals, new TestMachine(server), TimeProvider.System, NullLogger.Instance);
        while (await reconciler.TakeStepAsync(store.State.Deployment, RecordHome.SharedKms, Cancel) is null)
        {
            Cancel.ThrowIfCancellationRequested();
        }
    }

    private async Task MigrateAsync(RecordStore store) => await RecordMigrations.RunAsync(RecordMigrations.Steps, store, await ServersAsync(store), Cancel);

    private async Task<EnrolledServers> ServersAsync(RecordStore store)
    {
        var servers = new EnrolledServers(store, new DeploymentRecords(_folder.File("a")), new TestMachine("a") { Servers = ["a", "b"] });
        await servers.RefreshAsync(Cancel);
        return servers;
    }

    private async Task<RecordStore> OpenWithIdentitiesAsync(params string[] names)
    {
        var store = await OpenAsync();
        var record = new IdentitiesRecord(Encoding.UTF8.GetBytes(DocumentOf(names))) { Authority = "the CA" };
        await store.ChangeAsync(
            set => set.Put(IdentitiesRecord.Path, JsonSerializer.SerializeToUtf8Bytes(record, RecordJson.Default.IdentitiesRecord)),
            Cancel
        );
        return store;
    }

    private Task<RecordStore> OpenAsync()
    {
        var shared = new SharedRecords(new SqliteStoreKind(), _folder.File("kms.db"));
        return new RecordOpening(_folder.File("records"), shared, _keys, 0, _anchorKey, _folder.File("anchor"), TimeProvider.System).OpenAsync(Cancel);
    }
}
