using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Client;
using Strongroom.Kms.Machines;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Kms.Tests.Records;
using Strongroom.Store.Sqlite;

namespace Strongroom.Kms.Tests.Machines;

/// <summary>The KMS's store decides about users and tokens, whatever a machine's copy says.</summary>
public sealed class RecordSyncTests(KmsWorld world) : IDisposable
{
    private static readonly VaultSecret UnreadSecret = new("db", "1", "key", "AAAA", default, "a") { IsUnread = true };

    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Change_at_one_server_is_committed_for_the_other_when_it_returns()
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");

        var added = first.AddUser("added");
        second.Identities.Change(record => record.WithoutKey(added.Id));

        first.Identities.Records.ReadNewest();
        Assert.Equal("UnrecognizedClientException", (await first.CallAsync(added, "ListKeys", [])).Result);
    }

    [Theory]
    [InlineData("issuer-keys/a")]
    [InlineData("key-uses/a")]
    public async Task Observed_record_reaches_the_other_server_without_a_new_revision(string path)
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");
        var revision = second.Identities.Records.Local.Revision;

        first.Identities.Records.Change(all => all.Apply([new(path, "{}"u8.ToArray())]));

        Assert.NotNull(second.Identities.Records.ReadNewest().ContentOf(path));
        Assert.Equal(revision, second.Identities.Records.Local.Revision);
    }

    [Fact]
    public async Task Use_of_an_access_key_reaches_the_other_server()
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");
        var id = first.AddUser("added").Id;
        var uses = $$$"""{"{{{id}}}":{"time":"2030-01-01T00:00:00Z","service":"kms","region":"eu-west-1"}}""";
        await File.WriteAllTextAsync(Path.Combine(first.Identities.Records.Folder, "key-uses.json"), uses, TestContext.Current.CancellationToken);

        using var stop = new CancellationTokenSource();
        var sharing = new SharedKeyUses(first.Identities.Records).RunAsync(() => true, TimeProvider.System, stop.Token);
        await Waiting.UntilAsync(() => new SharedKeyUses(second.Identities.Records).Read().ContainsKey(id));
        await stop.CancelAsync();
        await sharing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal("eu-west-1", new SharedKeyUses(second.Identities.Records).Read()[id].Region);
    }

    [Fact]
    public async Task Simultaneous_changes_at_two_servers_create_a_name_once_and_lose_nothing()
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");

        var failures = await Task.WhenAll(
            from server in new[] { first, second }
            from name in (string[])["same", server.Name, server.Name + "2"]
            select Task.Factory.StartNew(() => Record.Exception(() => server.AddUser(name)), default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
        );

        Assert.Contains("already exists", Assert.Single(failures.OfType<IdentityException>()).Message, StringComparison.Ordinal);
        Assert.Equal(7, first.Identities.Records.ReadNewest().Identities()!.Users.Length);
    }

    [Fact]
    public async Task Users_that_exceed_a_transaction_reach_the_other_server()
    {
        await using var first = await StartAsync("first");
        var policy = new UserPolicy("large", new string(' ', 10_000) + """{"Statement":[]}""");
        await using var second = await StartAsync("second", server =>
            server.Identities.Change(record =>
                record with
                {
                    Users =
                    [
                        .. record.Users,
                        .. Enumerable
                            .Range(0, 300)
                            .Select(number => record.Users[0] with { Name = $"u{number}", Id = $"AIDA{number}", Keys = [], Policies = [policy] }),
                    ],
                }
            )
        );

        second.Identities.Change(record => record.WithoutKey(second.Admin.Id));

        Assert.Equal(302, first.Identities.Records.ReadNewest().Identities()!.Users.Length);
        Assert.Equal("UnrecognizedClientException", (await first.CallAsync(second.Admin, "ListKeys", [])).Result);
    }

    [Fact]
    public async Task Session_works_at_every_server_until_one_ends_all()
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");
        var (_, text) = await TestRequest.Sts(first.Admin, "GetSessionToken").SendAsync(first.Url);
        string Value(string name) => System.Xml.Linq.XDocument.Parse(text).Descendants().First(one => one.Name.LocalName == name).Value;
        async Task<int> UseAsync(SharedServer server)
        {
            server.Identities.Records.ReadNewest();
            var request = TestRequest.Sts(new AccessKey(Value("AccessKeyId"), Value("SecretAccessKey"), default), "GetCallerIdentity");
            request.Headers["X-Amz-Security-Token"] = Value("SessionToken");
            return (await request.SendAsync(server.Url)).Status;
        }

        Assert.Equal(200, await UseAsync(second));
        second.Identities.EndSessions();
        Assert.Equal(403, await UseAsync(first));
    }

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Stopped_server_of_several_changes_nothing_and_authenticates_nobody()
    {
        await using var server = await StartAsync("first");
        await server.StopAsync();

        Assert.Contains("several machines", Assert.Throws<IdentityException>(() => server.AddUser("late")).Message, StringComparison.Ordinal);
        Assert.Equal(503, (await TestRequest.Sts(server.Admin, "GetCallerIdentity").SendAsync(server.Url)).Status);
    }

    [Fact]
    public async Task Stopped_single_machine_serves_from_its_copy_and_applies_a_queued_change_once()
    {
        await using var server = await StartAsync("only", server => server.Machine = new("only"));
        await server.StopAsync();
        var queued = server.AddUser("queued");
        var copy = await File.ReadAllBytesAsync(CopyOf(server), TestContext.Current.CancellationToken);
        Assert.Equal(200, (await TestRequest.Sts(queued, "GetCallerIdentity").SendAsync(server.Url)).Status);

        await RestartAsync(server, () => { });
        Assert.Empty(server.Identities.Records.Local.Queue);
        Assert.Equal("OK", (await server.CallAsync(queued, "ListKeys", [])).Result);
        server.Identities.Change(record => record.WithoutUser(record.FindUser(record.Accounts[0], "queued")));

        await RestartAsync(server, () => File.WriteAllBytes(CopyOf(server), copy));
        Assert.Equal("UnrecognizedClientException", (await server.CallAsync(queued, "ListKeys", [])).Result);
    }

    [Fact]
    public async Task Queued_change_is_refused_when_it_was_made_on_an_older_copy()
    {
        await using var server = await StartAsync("only", server => server.Machine = new("only"));
        var leaver = server.AddUser("leaver");
        var copy = await File.ReadAllBytesAsync(CopyOf(server), TestContext.Current.CancellationToken);
        server.Identities.Change(record => record.WithoutKey(leaver.Id));

        await RestartAsync(server, () =>
        {
            File.WriteAllBytes(CopyOf(server), copy);
            server.Identities.Change(record => record.WithPolicies(record.FindUser(record.Accounts[0], "leaver"), []));
        });

        Assert.Equal("UnrecognizedClientException", (await server.CallAsync(leaver, "ListKeys", [])).Result);
    }

    [Theory]
    [InlineData("older")]
    [InlineData("before the import")]
    [InlineData("damaged")]
    [InlineData("missing")]
    public async Task Wrong_copy_is_replaced_from_the_store(string fault)
    {
        var (wrong, leaver) = (Array.Empty<byte>(), UniqueId.NewAccessKey(default));
        await using var server = await StartAsync("first", server =>
        {
            leaver = server.AddUser("leaver");
            wrong = File.ReadAllBytes(CopyOf(server));
        });
        wrong = fault == "older" ? await File.ReadAllBytesAsync(CopyOf(server), TestContext.Current.CancellationToken) : wrong;
        wrong[^1] ^= (byte)(fault == "damaged" ? 1 : 0);
        server.Identities.Change(record => record.WithoutKey(leaver.Id));

        await RestartAsync(server, () =>
        {
            File.WriteAllBytes(CopyOf(server), wrong);
            File.Delete(fault == "missing" ? CopyOf(server) : _folder.File("none"));
        });

        Assert.Equal("OK", (await server.CallAsync(server.Admin, "ListKeys", [])).Result);
        Assert.Equal("UnrecognizedClientException", (await server.CallAsync(leaver, "ListKeys", [])).Result);
    }

    [Fact]
    public async Task Status_fails_until_each_upgraded_server_has_imported_its_records()
    {
        await using var first = await StartAsync("first", server => server.Machine = new("first") { Servers = ["first", "second"] });
        first.Identities.Records.Change(all => all.With(Receipt.AwaitedImports, new Receipt("second", default)));
        Assert.Contains("of second are not imported", first.Kms.TroubleOfImport, StringComparison.Ordinal);

        await using var second = await StartAsync("second", server => server.Machine = new("second"));

        first.Identities.Records.ReadNewest();
        Assert.Null(first.Kms.TroubleOfImport);
    }

    [Fact]
    public async Task New_secret_is_unread()
    {
        await using var first = await StartAsync("first");

        first.Identities.Records.Change(all => all.With(VaultSecret.Kind, UnreadSecret));

        Assert.True(Assert.Single(first.Identities.Records.ReadNewest().All(VaultSecret.Kind)).IsUnread);
    }

    [Fact]
    public async Task Outdated_machine_keeps_a_server_from_starting_only_while_it_runs_and_never_stops_one()
    {
        var machine = new TestMachine("first") { Servers = ["first", "old"], Outdated = ["b (0.10.0)"] };
        await using var server = await SharedServer.StartAsync(world, "first", new SqliteStoreKind(), _folder.File("kms.db"), one => one.Machine = machine);
        await Waiting.UntilAsync(() => server.Kms.Status.Text.Contains("Run `strongroom stop` on b (0.10.0)", StringComparison.Ordinal));
        Assert.False(server.IsImported);

        machine.Outdated = [];
        server.Kms.Wake();
        await Waiting.UntilAsync(() => server.Kms.Status.IsServing);

        await RestartAsync(server, () => machine.Outdated = ["b (0.10.0)"]);
        Assert.Equal("OK", (await server.CallAsync(server.Admin, "ListKeys", [])).Result);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Secrets_count_as_read_after_a_restore_but_not_after_a_restart(bool isRestored)
    {
        await using var server = await StartAsync("first");
        var records = server.Identities.Records;
        records.Change(all => all.WithOnly(VaultSecret.Kind, [UnreadSecret, UnreadSecret with { Id = "2" }]));
        var revision = records.Local.Revision;

        await RestartAsync(server, isRestored ? new OlderRecords(server.Folder).NoteGoingBack : () => { });

        var secrets = records.ReadNewest().All(VaultSecret.Kind);
        Assert.Equal([!isRestored, !isRestored], secrets.Select(secret => secret.IsUnread));
        Assert.Equal(revision, records.Local.Revision);
    }

    [Theory]
    [InlineData("deployment/accounts/all")]
    [InlineData("deployment-head/current")]
    public async Task Damaged_record_is_repaired_from_the_copy_when_admins_approve(string path)
    {
        await using var server = await StartAsync("first");
        await server.StopAsync();
        DamagedRecordTests.Damage(_folder.File("kms.db"), path);
        server.Start();
        var damaged = new DamagedRecords(server.Folder);
        await Waiting.UntilAsync(() => damaged.Found is not null);

        await using var control = new ControlClient(Path.Combine(world.Hsm.State, "control.sock"));
        var statement = DamagedRecords.StatementOf(damaged.Found!);
        var approval = await control.ApproveRepairAsync(statement, [new("admin", "adminpassword"u8.ToArray(), null)], TestContext.Current.CancellationToken);
        await RestartAsync(server, () => damaged.Approve(approval.Span));

        Assert.Equal("OK", (await server.CallAsync(server.AddUser("added"), "ListKeys", [])).Result);
        Assert.Equal("OK", (await server.CallAsync(server.Admin, "ListKeys", [])).Result);
        Assert.Empty(new SetAsideRecords(server.Folder, server.Kms.Records).Read());
    }

    [Fact]
    public async Task Key_that_one_server_sets_aside_is_listed_by_the_others_until_one_forgets_it()
    {
        await using var first = await StartAsync("first");
        var key = (string)(await first.CallAsync(first.Admin, "CreateKey", [])).Ok["KeyMetadata"]!["KeyId"]!;
        var (path, cancel) = ($"keys/{KmsWorld.Region}/{key}", TestContext.Current.CancellationToken);
        await first.StopAsync();
        DamagedRecordTests.Damage(_folder.File("kms.db"), path);
        first.Start();
        var found = await Waiting.ForAsync(() => AskAsync(first, new()), report => report.Damaged is not null);

        await using var control = new ControlClient(Path.Combine(world.Hsm.State, "control.sock"));
        var approval = await control.ApproveRepairAsync(DamagedRecords.StatementOf(found.Damaged!), [new("admin", "adminpassword"u8.ToArray(), null)], cancel);
        await AskAsync(first, new() { AcceptDamage = approval.ToArray() });
        await Waiting.UntilAsync(() => first.Kms.Status.IsServing && !File.Exists(new SetAsideRecords(first.Folder, null).PendingFile));
        await first.StopAsync();

        await using var second = await StartAsync("second");
        Assert.Equal([path], (await AskAsync(second, new())).SetAside);
        Assert.Empty((await AskAsync(second, new() { Forget = [path] })).SetAside);
    }

    // The full size takes minutes and gigabytes.
    [Theory]
    [InlineData(100)]
    [InlineData(4990, Explicit = true)]
    public async Task Change_writes_as_little_with_many_full_policies_as_with_few(int users)
    {
        await using var first = await StartAsync("first");
        await using var second = await StartAsync("second");
        UserPolicy[] policies = [.. Enumerable.Range(0, 10).Select(number => new UserPolicy($"p{number}", new string(' ', 6000) + """{"Statement":[]}"""))];
        foreach (var some in Enumerable.Range(0, users).Chunk(500))
        {
            first.Identities.Change(record =>
                record with
                {
                    Users =
                    [
                        .. record.Users,
                        .. some.Select(number => record.Users[0] with { Name = $"u{number}", Id = $"AIDA{number}", Keys = [], Policies = policies }),
                    ],
                }
            );
        }

        var (before, length) = (second.Identities.Records.ReadNewest(), new FileInfo(CopyOf(second)).Length);
        var added = first.AddUser("added");

        Assert.Single(before.WritesTo(second.Identities.Records.ReadNewest()));
        Assert.InRange(new FileInfo(CopyOf(second)).Length - length, 1, 4096);
        Assert.Equal("OK", (await second.CallAsync(added, "ListKeys", [])).Result);
    }

    private async Task<MaintenanceReport> AskAsync(SharedServer server, MaintenanceRequest request)
    {
        using var stop = new CancellationTokenSource();
        using var socket = new Files.UnixSocketServer(_folder.File("kms.sock"), backlog: 1);
        var serving = socket.ServeAsync(
            (connection, cancel) => MaintenanceSocket.AnswerAsync(server.Kms, server.Folder, connection, cancel),
            1,
            _ => { },
            stop.Token
        );
        var report = await MaintenanceSocket.AskAsync(_folder.File("kms.sock"), request, TestContext.Current.CancellationToken);
        await stop.CancelAsync();
        await serving;
        Assert.Null(report!.Failure);
        return report;
    }

    private static string CopyOf(SharedServer server) => Path.Combine(server.Identities.Records.Folder, DeploymentRecords.FileName);

    private static async Task RestartAsync(SharedServer server, Action meanwhile)
    {
        await server.StopAsync();
        meanwhile();
        server.Start();
        await Waiting.UntilAsync(() => server.Kms.Status.IsServing);
    }

    private async Task<SharedServer> StartAsync(string name, Action<SharedServer>? prepare = null)
    {
        var server = await SharedServer.StartAsync(world, name, new SqliteStoreKind(), _folder.File("kms.db"), prepare);
        await Waiting.UntilAsync(() => server.Kms.Status.IsServing && server.IsImported);
        return server;
    }
}
