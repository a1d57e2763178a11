using System.Text;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Backups.Restore;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Migrations;
using Strongroom.Deployment.Procedures;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Disk;

namespace Strongroom.Manage.Tests.Deployment.Migrations;

public sealed class DirectoryMigrationsTests : EmptyDeployment
{
    private const string Acceptance = "let the admins accept the cluster, and apply its shared settings";

    [Fact]
    public async Task Present_forms_are_only_read_whatever_runs()
    {
        Deploy(First);
        Put("trail/part");
        Put("kms/trail/part");
        new Journal(Layout).Change("a", ClusterA, _ => new("a", ClusterA, [], Acceptance) { StepId = "own" });
        new Journal(Layout).Change("b", ClusterA, _ => new("b", ClusterA, [], "other"));
        using var silent = new UnixSocketServer(Layout.SupervisorSocket, backlog: 8);
        var before = ListFiles();

        await MigrateAsync();

        Assert.Equal(before, ListFiles());
    }

    [Fact]
    public async Task Missing_folder_is_not_created()
    {
        await DirectoryMigrations.RunAsync(new(At("missing")), Cancel);

        Assert.False(Has("missing"));
    }

    [Fact]
    public async Task Repeated_run_changes_nothing()
    {
        PutOldForms();
        await MigrateAsync();
        AssertMigrated();
        var before = ListFiles();

        await MigrateAsync();

        Assert.Equal(before, ListFiles());
    }

    [Fact]
    public async Task Several_runs_at_once_migrate_once()
    {
        PutOldForms();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(MigrateAsync, Cancel)));

        AssertMigrated();
    }

    [Theory]
    [InlineData("migration.lock", 1)]
    [InlineData("endpoint/records.sealed.lock", 1)]
    [InlineData("kmip/kmip.sealed.imported", 1)]
    [InlineData("endpoint/identities.sealed.imported", 1)]
    [InlineData("journal.json.lock", 3)]
    public async Task Interrupted_run_continues(string blockedFile, int step)
    {
        PutOldForms();
        File.Delete(At(blockedFile));
        Put($"{blockedFile}/obstacle");

        var refusal = await Assert.ThrowsAsync<RefusalException>(MigrateAsync);
        Directory.Delete(At(blockedFile), recursive: true);
        await MigrateAsync();

        Assert.StartsWith($"Migration {step} of {Layout.Root} ", refusal.Message, StringComparison.Ordinal);
        AssertMigrated();
    }

    [Fact]
    public async Task Damaged_file_is_named_and_no_records_hide_it()
    {
        PutOldForms();
        Put("kmip/kmip.sealed", "damaged");

        var refusal = await Assert.ThrowsAsync<RefusalException>(MigrateAsync);

        Assert.Contains(At("kmip/kmip.sealed"), refusal.Message, StringComparison.Ordinal);
        Assert.False(Has("endpoint/records.sealed"));
        Assert.True(Has("endpoint/identities.sealed"));
    }

    [Theory]
    [InlineData("supervisor.sock", null, false)]
    [InlineData("supervisor.sock", "0.10.0", false)]
    [InlineData("servers.sock", "0.9.0", false)]
    [InlineData("supervisor.sock", "0.11.0", true)]
    [InlineData("servers.sock", "0.12.0", true)]
    public async Task Files_stay_as_they_are_while_a_program_before_0_11_runs(string socket, string? version, bool isMigrated)
    {
        PutOldForms();
        var sender = version is null ? "" : $",\"sender_version\":\"{version}\"";
        var answer = Encoding.UTF8.GetBytes($$"""[{"name":"kms","state":"Running","pid":0,"starts":1,"cause":""{{sender}}}]""");
        using var stop = new CancellationTokenSource();
        using var server = new UnixSocketServer(At(socket), backlog: 8);
        var serving = server.ServeAsync(
            async (connection, cancel) =>
            {
                if (await connection.ReceiveAsync(new byte[1], cancel) == 1)
                {
                    await connection.SendAsync(answer, cancel);
                }
            },
            maxConnections: 8,
            _ => { },
            stop.Token
        );
        var before = ListFiles();

        var failure = await Record.ExceptionAsync(MigrateAsync);
        var after = ListFiles();
        await stop.CancelAsync();
        await serving;

        if (isMigrated)
        {
            Assert.Null(failure);
            AssertMigrated();
            return;
        }

        Assert.StartsWith("Stop all machines, install", Assert.IsType<RefusalException>(failure).Remedy, StringComparison.Ordinal);
        Assert.Equal(before, after);
    }

    [Fact]
    public async Task Trail_on_another_disk_stays_there()
    {
        Put("kms/kms.json");
        Put("disk/part", "calls");
        Directory.CreateSymbolicLink(At("kms/trail"), "../disk");

        await MigrateAsync();

        Assert.Equal("kms/trail", new FileInfo(At("trail")).LinkTarget);
        Assert.Equal("calls", Text("trail/part"));
    }

    // Each run has its own Layout, as a process has.
    private Task MigrateAsync() => DirectoryMigrations.RunAsync(new(Layout.Root), Cancel);

    private string[] ListFiles() =>
        [.. Directory.GetFiles(Layout.Root, "*", SearchOption.AllDirectories).Select(file => $"{file} {File.GetLastWriteTimeUtc(file):O}").Order()];

    private void PutOldForms()
    {
        Deploy(First);
        Seal("endpoint", "identities", """{"format":1,"accounts":["111122223333"],"users":[]}""");
        Seal("kmip", "kmip", """{"Listens":"0.0.0.0:5697"}""");
        Put("kms/trail/part", "calls");
        Put($"clusters/{ClusterA}/restore-options", "one.backup");
        Put($"clusters/{ClusterA}/restore-fingerprint", "print");
        new Journal(Layout).Change("restore", ClusterB, _ => new("restore", ClusterB, [], Acceptance));
    }

    private void AssertMigrated()
    {
        var local = new EndpointFiles(new(Layout.Root)).Records.Local;
        Assert.Equal(1, local.Version);
        Assert.Equal("111122223333", Assert.Single(local.Committed.Identities()!.Accounts));
        Assert.Equal(5697, Assert.Single(local.Committed.All(ServiceSettings.Kind)).Port);
        Assert.Equal("calls", Text("trail/part"));
        Assert.Equal(new LoadedBackup("print", false, false), new Journal(Layout).Find("restore", ClusterA)?.Backup);
        Assert.Equal(ClusterRestore.AcceptanceStepId, new Journal(Layout).Find("restore", ClusterB)?.StepId);
        Assert.DoesNotContain(["endpoint/identities.sealed", "kmip/kmip.sealed", "kms/trail", $"clusters/{ClusterA}/restore-options"], Has);
    }

    private void Seal(string folder, string name, string json)
    {
        var file = Put($"{folder}/{name}.sealed");
        using var root = ServerRoot.OpenOrCreate(At($"{folder}/root.key"));
        File.WriteAllBytes(file, root.Seal(name, Encoding.UTF8.GetBytes(json)));
    }
}
