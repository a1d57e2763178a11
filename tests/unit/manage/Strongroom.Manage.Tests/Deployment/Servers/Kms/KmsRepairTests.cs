using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Deployment.Servers.Kms;
using Strongroom.Kms.Maintenance;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sqlite;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms;

public sealed class KmsRepairTests : IAsyncDisposable
{
    private const string Damage = "keys/a 1\n";

    private readonly ScriptedMachine _machine = new();
    private readonly List<string> _approved = [];
    private readonly List<JsonObject> _calls = [];
    private readonly List<string> _operations = [];
    private MaintenanceReport _report = ScriptedMachine.Healthy;
    private MaintenanceReport _afterApproval = ScriptedMachine.Healthy;
    private bool _isRefused;

    public KmsRepairTests()
    {
        _machine.AddKms();
        _machine.AnswerKms = request =>
        {
            if (request.AcceptDamage is [1, 2, 3])
            {
                _report = _afterApproval;
            }

            _report = _report with { SetAside = [.. _report.SetAside.Except(request.Forget ?? [])] };
            return _report;
        };
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    [Fact]
    public async Task Failure_of_the_server_is_a_refusal()
    {
        _report = _report with { Failure = "disk full" };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Repair().SetAsideAsync("again", Cancel));

        Assert.Contains("disk full", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, "no damaged records")]
    [InlineData(Damage, null, "from a machine's copy")]
    [InlineData(Damage, "keys/a", "kms record restore")]
    [InlineData(Damage, "kmip-objects/a", "can't search for keys")]
    public async Task SetAside_needs_an_approval_and_says_what_follows(string? damaged, string? setAside, string text)
    {
        _report = _report with { Damaged = damaged };
        _afterApproval = _afterApproval with { SetAside = setAside is null ? [] : [setAside] };

        await Repair().SetAsideAsync("again", Cancel);

        Assert.Equal(damaged is null ? null : DamagedRecords.StatementOf(damaged), _approved.SingleOrDefault());
        Assert.Contains(text, _machine.Printed, StringComparison.Ordinal);
        Assert.Equal(damaged is not null, _machine.Printed.Contains("\n  keys/a\n", StringComparison.Ordinal));
        Assert.Equal(setAside == "kmip-objects/a", _machine.Printed.Contains("KMIP objects", StringComparison.Ordinal));
        Assert.Equal(setAside is not null, _machine.Printed.Contains("serves without them", StringComparison.Ordinal));
    }

    [Fact]
    public async Task SetAside_must_be_repeated_when_other_damage_appears()
    {
        _report = _report with { Damaged = Damage };
        _afterApproval = _afterApproval with { Damaged = "keys/b 1\n" };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Repair().SetAsideAsync("again", Cancel));

        Assert.Equal("again", refusal.Remedy);
    }

    [Fact]
    public async Task Restore_sends_only_the_exact_records_and_never_a_KMIP_client()
    {
        _report = _report with { SetAside = ["keys/a", "keys/b", "kmip-clients/c"] };

        await Repair().RestoreAsync(await BackUpAsync("keys/a", "keys/b2", "kmip-clients/c"), Cancel);

        var record = Assert.Single(_calls[1]["Records"]!.AsArray())!;
        Assert.Equal("keys/a a2V5cy9h AQID", $"{record["Path"]} {record["Content"]} {_calls[1]["Approval"]}");
        Assert.Equal("the statement", Assert.Single(_approved));
        Assert.Equal("keys/b", Assert.Single(_report.SetAside));
        Assert.Matches("(?s)keys/b is not in this backup.*a warning.*restored 1 of 2", _machine.Printed);
        Assert.Contains("\na warning?\n", _machine.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("keys/a is not in this backup", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_refuses_a_folder_without_the_records()
    {
        _report = _report with { SetAside = ["keys/a"] };

        await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreAsync(_machine["none"], Cancel));
        var folder = await BackUpAsync("keys/b");
        await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreAsync(folder, Cancel));
        await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreObjectAsync(folder, "a", Cancel));

        Assert.Empty(_calls);
    }

    [Fact]
    public async Task RestoreObject_needs_the_option_while_another_object_is_set_aside()
    {
        _report = _report with { SetAside = ["kmip-objects/a", "kmip-objects/b"] };
        var folder = await BackUpAsync("kmip-objects/a", "kmip-objects/b");

        await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreObjectAsync(folder, "a", Cancel));
        await Repair(withoutTakenNames: true).RestoreObjectAsync(folder, "a", Cancel);
        await Repair().RestoreObjectAsync(folder, "b", Cancel);

        Assert.Equal([true, true, false, false], _calls.Select(call => (bool)call["WithoutTakenNames"]!));
        Assert.Empty(_report.SetAside);
    }

    [Fact]
    public async Task GiveUp_forgets_only_an_approved_record_that_is_set_aside()
    {
        _report = _report with { SetAside = ["keys/a", "keys/b"] };

        var unknown = await Assert.ThrowsAsync<RefusalException>(() => Repair().GiveUpAsync("keys/c", Cancel));
        Assert.Equal("keys/c is not set aside. These records are: keys/a, keys/b", unknown.Message);
        await Repair().GiveUpAsync("keys/a", Cancel);
        _isRefused = true;
        await Assert.ThrowsAsync<RefusalException>(() => Repair().GiveUpAsync("keys/b", Cancel));

        Assert.Equal("keys/b", Assert.Single(_report.SetAside));
        Assert.EndsWith("keys/a", Assert.Single(_approved), StringComparison.Ordinal);
        Assert.Equal("keys/a is given up\n", _machine.Printed);
    }

    [Fact]
    public async Task ReplacePolicy_shows_the_policy_and_sends_the_approval()
    {
        await Repair().ReplacePolicyAsync("alias/a", null, Cancel);

        Assert.Equal(["alias/a ", "alias/a AQID"], _calls.Select(call => $"{call["KeyId"]} {call["Approval"]}"));
        Assert.Equal("the statement", Assert.Single(_approved));
        Assert.Contains("the policy", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SetAside_fails_when_the_damage_stays_after_the_approval()
    {
        _afterApproval = _report = _report with { Damaged = Damage };
        var time = new HurriedTime();
        var repair = new KmsRepair(_machine.Layout, (_, text) => ApproveAsync(text), (name, call, _) => CallAsync(name, call), _machine, time);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => repair.SetAsideAsync("again", Cancel));

        Assert.Contains("does not serve yet", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(63, time.GetTimestamp());
    }

    [Fact]
    public async Task Restore_forgets_a_KMIP_client_without_opening_the_backup()
    {
        _report = _report with { SetAside = ["kmip-clients/c"] };

        await Repair().RestoreAsync(_machine["none"], Cancel);

        Assert.Matches("(?s)^kmip-clients/c is not restored.*No other records", _machine.Printed);
        Assert.Empty(_report.SetAside);
    }

    [Fact]
    public async Task Restore_of_a_key_does_not_wait_for_KMIP_objects_and_keeps_its_mark_until_it_is_approved()
    {
        _report = _report with { SetAside = ["keys/a", "kmip-objects/b"] };
        var folder = await BackUpAsync("keys/a");
        _isRefused = true;
        Assert.Equal("Not approved.", (await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreAsync(folder, Cancel))).Message);

        Assert.Null(Assert.Single(_calls)["Approval"]);
        Assert.Equal(["keys/a", "kmip-objects/b"], _report.SetAside);
        Assert.Contains("To approve: the statement.", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SetAside_lists_each_record_and_uses_a_statement_that_the_server_accepts()
    {
        var path = $"keys/{new string('b', 700)}";
        var damaged = $"{Damage}{path} 1\n";
        _report = _report with { Damaged = damaged };

        await Repair().SetAsideAsync("again", Cancel);

        Assert.Equal(DamagedRecords.StatementOf(damaged), Assert.Single(_approved));
        Assert.Contains($"\n  keys/a\n  {path}\nIt can't be verified", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task SetAside_names_the_records_of_the_deployment_that_have_no_copy()
    {
        _machine.AddEndpoint();
        var kept = RecordSet.Empty.WritesTo(_machine.Files.Records.ReadNewest())[0].Path;
        _report = _report with { Damaged = $"{Damage}deployment/{kept} 1\ndeployment/vault-tokens/a 1\ndeployment/vault-tokens/b 1\n" };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Repair().SetAsideAsync("again", Cancel));

        Assert.StartsWith("The KMS serves without vault-tokens/a, vault-tokens/b, because", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_forgets_each_client_and_puts_back_each_record()
    {
        _report = _report with { SetAside = ["kmip-clients/c", "kmip-clients/d", "kmip-objects/a", "kmip-objects/b"] };

        await Repair().RestoreAsync(await BackUpAsync("kmip-objects/a", "kmip-objects/b"), Cancel);

        Assert.Equal(["RestoreRecords", "RestoreRecords"], _operations);
        Assert.All(_calls, call => Assert.Equal(["kmip-objects/a", "kmip-objects/b"], call["Records"]!.AsArray().Select(record => $"{record!["Path"]}")));
        Assert.Empty(_report.SetAside);
        Assert.EndsWith("restored 2 of 2 records\n", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReplacePolicy_sends_the_policy_of_the_file_in_both_calls()
    {
        await File.WriteAllTextAsync(_machine["policy.json"], "from the file", Cancel);

        await Repair().ReplacePolicyAsync("alias/a", _machine["policy.json"], Cancel);

        Assert.Equal(["ReplaceKeyPolicy", "ReplaceKeyPolicy"], _operations);
        Assert.Equal(["from the file", "from the file"], _calls.Select(call => $"{call["Policy"]}"));
    }

    [Fact]
    public async Task SetAside_waits_until_the_KMS_serves_and_warns_when_any_record_is_a_KMIP_object()
    {
        var time = new HurriedTime();
        var damaged = ScriptedMachine.Healthy with { Damaged = Damage };
        var serving = ScriptedMachine.Healthy with { SetAside = ["keys/a", "kmip-objects/b"] };
        _machine.AnswerKms = _ => time.GetTimestamp() < 14 ? damaged : serving;
        var layout = _machine.Layout;
        var repair = new KmsRepair(layout, (_, text) => ApproveAsync(text), (name, call, _) => CallAsync(name, call), _machine, time);

        await repair.SetAsideAsync("again", Cancel);

        var command = OwnCommand.In(layout, "kms record restore", "--from-dir", "/srv/rescue");
        Assert.Contains("can't search for keys", _machine.Printed, StringComparison.Ordinal);
        Assert.EndsWith($"{command}\n", _machine.Printed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_of_a_KMIP_object_is_refused_only_when_another_object_would_stay_set_aside()
    {
        var folder = await BackUpAsync("keys/a", "kmip-objects/a");
        _report = _report with { SetAside = ["keys/a", "keys/b", "kmip-objects/a", "kmip-objects/b"] };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Repair().RestoreAsync(folder, Cancel));
        _report = _report with { SetAside = ["keys/b"] };
        await Repair().RestoreObjectAsync(folder, "a", Cancel);

        Assert.StartsWith("kmip-objects/b would stay set aside.", refusal.Message, StringComparison.Ordinal);
        Assert.EndsWith("the KMS has the object a\n", _machine.Printed, StringComparison.Ordinal);
    }

    private KmsRepair Repair(bool withoutTakenNames = false) =>
        new(_machine.Layout, (_, text) => ApproveAsync(text), (name, call, _) => CallAsync(name, call), _machine, TimeProvider.System)
        {
            WithoutTakenNames = withoutTakenNames,
        };

    private Task<ReadOnlyMemory<byte>> ApproveAsync(string statement)
    {
        _approved.Add(_isRefused ? throw new RefusalException("Not approved.") : statement);
        return Task.FromResult(new ReadOnlyMemory<byte>(new byte[] { 1, 2, 3 }));
    }

    private Task<JsonObject> CallAsync(string operation, JsonObject request)
    {
        _operations.Add(operation);
        _calls.Add(request);
        const string Answer = """{"Statement":"the statement","Policy":"the policy","Warnings":["a warning\u001b"]}""";
        return Task.FromResult(JsonNode.Parse(Answer)!.AsObject());
    }

    private async Task<string> BackUpAsync(params string[] paths)
    {
        var file = new KmsFiles(new Layout(_machine["rescue"])).Store;
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        SqliteStore.Create(file);
        await using var store = await SqliteStore.OpenAsync(file, new SqliteStoreOptions(), Cancel);
        foreach (var path in paths)
        {
            await ((IStore)store).CommitAsync(new([], [StoreOperation.Put(path, Encoding.UTF8.GetBytes(path))]), Cancel);
        }

        return _machine["rescue"];
    }
}
