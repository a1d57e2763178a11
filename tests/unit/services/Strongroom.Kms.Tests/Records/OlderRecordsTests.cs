using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Kms.Records;
using Strongroom.Store.Sqlite;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.Records;

/// <summary>The KMS serves an older copy of its records when the cluster's admins have accepted it.</summary>
[SystemTest(Needs.Processes)]
public sealed class OlderRecordsTests : IAsyncLifetime
{
    private readonly KmsWorld _world = new();
    private readonly TestFolder _folder = new();

    private string KmsFolder => Path.Combine(_world.Folder, "kms");

    private string Records => Path.Combine(KmsFolder, "records");

    public ValueTask InitializeAsync() => _world.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _world.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Older_records_are_served_once_for_each_approval_and_lose_no_key()
    {
        var (key, ending) = (await _world.KeyAsync(), await _world.KeyAsync());
        var decrypt = new JsonObject
        {
            ["CiphertextBlob"] = (await _world.CallAsync("Encrypt", new() { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Ok["CiphertextBlob"]!.DeepClone(),
        };
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = ending, ["PendingWindowInDays"] = 7 })).Result);
        await _world.RestartAsync(() => CopyDatabase(Records, _folder.File("older")));
        Assert.Equal("OK", (await _world.CallAsync("CancelKeyDeletion", new() { ["KeyId"] = ending })).Result);
        _world.PassUntil(TimeSpan.FromDays(10));
        await _world.RestartAsync(() => CopyDatabase(Records, _folder.File("lost")));

        // The same copy again, the history that was given up, and a lost anchor each need a new approval.
        ReadOnlyMemory<byte> approval = await ApproveAsync("accept anything");
        foreach (var copy in (string?[])["older", "older", "lost", null])
        {
            var older = new OlderRecords(KmsFolder);
            await _world.RestartAsync(
                () =>
                {
                    older.Approve(approval.Span);
                    if (copy is null)
                    {
                        File.Delete(Path.Combine(Records, "anchor"));
                    }
                    else
                    {
                        CopyDatabase(_folder.File(copy), Records);
                    }
                },
                serves: false
            );
            await Waiting.UntilAsync(() => _world.Kms.Status.Text.EndsWith("strongroom store accept", StringComparison.Ordinal));
            await _world.RestartAsync(serves: false);
            await Waiting.UntilAsync(() => _world.Kms.Status.Text.EndsWith("strongroom store accept", StringComparison.Ordinal));

            approval = await ApproveAsync(OlderRecords.StatementOf(older.Found!));
            await _world.RestartAsync(() => older.Approve(approval.Span));
            await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);
            await _world.RestartAsync();
            Assert.Equal("aGk=", (await _world.CallAsync("Decrypt", decrypt)).Ok["Plaintext"]!.GetValue<string>());

            // In the older copy, the waiting period of this key is over.
            var state = (await _world.CallAsync("DescribeKey", new() { ["KeyId"] = ending })).Ok["KeyMetadata"]!["KeyState"]!.GetValue<string>();
            Assert.Equal(copy == "older" ? "PendingDeletion" : "Disabled", state);
        }
    }

    [Fact]
    public async Task Waiting_period_restarts_when_records_and_anchor_went_back_together()
    {
        var ending = await _world.KeyAsync();
        Assert.Equal("OK", (await _world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = ending, ["PendingWindowInDays"] = 7 })).Result);

        await _world.RestartAsync(() =>
        {
            _world.PassUntil(TimeSpan.FromDays(10));
            new OlderRecords(KmsFolder).NoteGoingBack();
        });
        await _world.Kms.DoDueAsync(TestContext.Current.CancellationToken);

        Assert.Equal("OK", (await _world.CallAsync("CancelKeyDeletion", new() { ["KeyId"] = ending })).Result);
    }

    [Fact]
    public async Task KMS_does_not_begin_without_keys_when_its_folder_of_records_is_lost()
    {
        var key = await _world.KeyAsync();

        await _world.RestartAsync(() => Directory.Move(Records, Records + ".away"), serves: false);
        await Waiting.UntilAsync(() => _world.Kms.Status.Text.Contains("its records are missing", StringComparison.Ordinal));
        await _world.RestartAsync(() => Directory.Move(Records + ".away", Records));

        Assert.Equal("OK", (await _world.CallAsync("DescribeKey", new() { ["KeyId"] = key })).Result);
    }

    [Fact]
    public async Task One_acceptance_brings_back_all_servers_with_their_newest_users()
    {
        var shared = Directory.CreateDirectory(_folder.File("shared")).FullName;
        await using var first = await SharedServer.StartAsync(_world, "first", new SqliteStoreKind(), Path.Combine(shared, "kms.db"));
        await Waiting.UntilAsync(() => first.IsImported);
        await using var second = await SharedServer.StartAsync(_world, "second", new SqliteStoreKind(), Path.Combine(shared, "kms.db"));
        await Waiting.UntilAsync(() => first.Identities.Read().Record.Users.Length == 2);
        var key = new JsonObject { ["KeyId"] = (await first.CallAsync(first.Admin, "CreateKey", [])).Ok["KeyMetadata"]!["KeyId"]!.DeepClone() };
        await RestartAsync(() => CopyDatabase(shared, _folder.File("older")));

        // The second server sees more of the lost history than the first.
        first.Identities.Change(record => record with { Users = [.. record.Users.Where(user => user.Name != "second")] });
        await Waiting.UntilAsync(() => first.Identities.Read().Record.Users.Length == 1 && second.Identities.Read().Record.Users.Length == 1);
        await first.StopAsync();
        Assert.Equal("OK", (await second.CallAsync(first.Admin, "DisableKey", key)).Result);
        second.AddUser("late");
        await RestartAsync(() => CopyDatabase(_folder.File("older"), shared));

        var older = new OlderRecords(first.Folder);
        await Waiting.UntilAsync(() => older.Found is not null && new OlderRecords(second.Folder).Found is not null);
        older.Approve((await ApproveAsync(OlderRecords.StatementOf(older.Found!))).Span);
        await Waiting.UntilAsync(() => first.Kms.Status.IsServing && second.Kms.Status.IsServing);
        var added = first.AddUser("added");
        key["Plaintext"] = "aGk=";
        foreach (var server in (SharedServer[])[first, second])
        {
            await Waiting.UntilAsync(async () => (await server.CallAsync(added, "DescribeKey", new() { ["KeyId"] = key["KeyId"]!.DeepClone() })).Status == 200);
            Assert.Equal("OK", (await server.CallAsync(first.Admin, "Encrypt", key)).Result);
            Assert.Equal(["first", "late", "added"], server.Identities.Read().Record.Users.Select(user => user.Name));
        }

        async Task RestartAsync(Action meanwhile)
        {
            await Task.WhenAll(first.StopAsync(), second.StopAsync());
            meanwhile();
            first.Start();
            second.Start();
        }
    }

    [Fact]
    public async Task Other_servers_head_stops_the_KMS_and_its_deletions_return_however_late_it_starts()
    {
        var (shared, machine) = (Directory.CreateDirectory(_folder.File("shared")).FullName, new TestMachine("first"));
        await using var first = await SharedServer.StartAsync(_world, "first", new SqliteStoreKind(), Path.Combine(shared, "kms.db"), server =>
            server.Machine = machine
        );
        await Waiting.UntilAsync(() => first.IsImported);
        await using var second = await SharedServer.StartAsync(_world, "second", new SqliteStoreKind(), Path.Combine(shared, "kms.db"));
        await Waiting.UntilAsync(() => second.IsImported && second.Kms.Status.IsServing);
        var (ofLeaver, stolen) = (second.AddUser("leaver"), second.AddUser("robbed"));
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
        CopyDatabase(shared, _folder.File("older"));

        second.Start();
        await Waiting.UntilAsync(() => second.Kms.Status.IsServing);
        second.Identities.Change(record => record with { Users = [.. record.Users.Where(user => user.Name != "leaver")] });
        ChangeRobbed(second, user => user with { Keys = [] });
        await second.StopAsync();
        CopyDatabase(_folder.File("older"), shared);

        // The first server makes its side the longer one.
        first.Start();
        await Waiting.UntilAsync(() => first.Kms.Status.IsServing);
        Array.ForEach(["x", "y", "z"], name => first.AddUser(name));
        second.Start();
        var fork = new Store.Anchors.ForkFiles(Path.Combine(second.Folder, "records"));
        await Waiting.UntilAsync(() => fork.Missing is [{ IsOwn: true }]);
        await second.StopAsync();
        machine.Heads = [fork.Missing[0] with { Witness = "kms-second" }];
        await Waiting.UntilAsync(() => first.Kms.Status.Text.Contains("which kms-second has", StringComparison.Ordinal));

        var older = new OlderRecords(first.Folder);
        older.Approve((await ApproveAsync(OlderRecords.StatementOf(older.Found!))).Span);
        await Waiting.UntilAsync(() => first.Kms.Status.IsServing);
        var replaced = Aws.Identities.UniqueId.NewAccessKey(DateTimeOffset.UtcNow);
        ChangeRobbed(first, user => user with { Keys = [.. user.Keys, replaced] });
        second.Start();
        await Waiting.UntilAsync(() => second.Kms.Status.IsServing);

        Assert.Equal("OK", (await second.CallAsync(replaced, "ListKeys", [])).Result);
        Assert.Equal("UnrecognizedClientException", (await second.CallAsync(ofLeaver, "ListKeys", [])).Result);
        Assert.Equal("UnrecognizedClientException", (await second.CallAsync(stolen, "ListKeys", [])).Result);

        static void ChangeRobbed(SharedServer server, Func<Aws.Identities.User, Aws.Identities.User> change) =>
            server.Identities.Change(record => record with { Users = [.. record.Users.Select(user => user.Name == "robbed" ? change(user) : user)] });
    }

    internal static void CopyDatabase(string from, string to)
    {
        Array.ForEach(Directory.CreateDirectory(to).GetFiles("kms.db*"), file => file.Delete());
        Array.ForEach(Directory.GetFiles(from, "kms.db*"), file => File.Copy(file, Path.Combine(to, Path.GetFileName(file))));
    }

    private async Task<ReadOnlyMemory<byte>> ApproveAsync(string statement)
    {
        await using var control = new ControlClient(Path.Combine(_world.Hsm.State, "control.sock"));
        return await control.ApproveRepairAsync(statement, [new WireAdminWord("admin", "adminpassword"u8.ToArray(), null)]);
    }
}
