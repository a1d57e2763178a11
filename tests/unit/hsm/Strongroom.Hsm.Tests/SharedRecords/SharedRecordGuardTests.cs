using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Strongroom.Files;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Outcomes;
using Strongroom.Hsm.Quorum;
using Strongroom.Hsm.Settings;
using Strongroom.Hsm.Tests.Cluster;
using Strongroom.Hsm.Tests.Quorum;

namespace Strongroom.Hsm.Tests.SharedRecords;

/// <summary>The administrator of one host writes shared records. Two admins must approve.</summary>
public sealed class SharedRecordGuardTests : IAsyncLifetime
{
    private const string Repository = "{'key':'secret','store':{'store':'/a'}}";

    // The setting, its value before and after, and a part of the operation. Without an operation, the change needs no approvals.
    private static readonly (string Name, string? Before, string? After, string? OperationText)[] Changes =
    [
        ("api/cluster", null, "{'retention_days':89}", "backups for only 89 days"),
        ("api/cluster", null, "{'retention_days':90,'tags':[]}", null),
        ("api/cluster", null, "{}", "only 0 days"),
        ("api/cluster", "{'retention_days':365}", null, "only 90 days"),
        ("api/cluster", "{'retention_days':7}", "{'retention_days':8}", null),
        ("api/backup-a", "{'never_expires':true}", "{'never_expires':false}", "let backup-a expire"),
        ("api/backup-a", "{'never_expires':true}", null, "let backup-a expire"),
        ("api/backup-a", null, "{'never_expires':true}", null),
        ("kms/trail_days", null, "399", "399 days"),
        ("kms/trail_days", "800", null, "400 days"),
        ("kms/trail_days", null, "400", null),
        ("kms/trail_gigabytes", null, "15", "15 GiB"),
        ("kms/trail_gigabytes", null, "16", null),
        ("hsm/audit", null, "{'keepDays':400}", "for 400 days"),
        ("hsm/audit", "{'keepDays':400}", null, null),
        ("hsm/audit", null, "{'capacityMiB':64}", "64 MiB"),
        ("hsm/audit", null, "{'segmentMiB':1024}", "1024 MiB"),
        ("hsm/audit", null, "{'whenFull':'continue'}", "without events"),
        ("hsm/audit", null, "{'whenFull':2}", "deletes its oldest"),
        ("hsm/audit", null, "{'whenFull':'refuse','capacityMiB':64}", null),
        ("hsm/audit", "{'whenFull':'refuse','capacityMiB':64}", "{'capacityMiB':64}", "64 MiB"),
        ("hsm/audit", null, "{'forward':[{'to':'a:1'}]}", null),
        ("hsm/audit", "{'forward':[{'to':'a:1'}]}", "{'forward':[{'to':'b:1'}]}", "Stop sending the audit logs"),
        ("hsm/audit", "{'forward':[{'to':'a:1','calls':true}]}", "{'forward':[{'to':'a:1'}]}", "Stop sending the trail"),
        ("hsm/audit", "{'forward':[{'name':'siem','to':'a:1'}]}", null, "to \"a:1\" (the receiver \"siem\")"),
        ("hsm/audit", "{'forward':[{'name':'siem','to':'a:1'}]}", "{'forward':[{'name':'other','to':'a:1'}]}", null),
        ("hsm/audit", "{'forward':[{'to':'a:1'}]}", "{'forward':[{'to':'a:1','ca':'other'}]}", "with the CA SHA-256"),
        ("hsm/audit", "{'forward':[{'to':'a:1'}]}", "{'forward':[{'to':'a:1','kind':'otlp'}]}", "otlp"),
        ("hsm/audit", "{'forward':[{'to':'a:1'}]}", "{'forward':[{'to':'a:1','kind':'syslog','calls':true}]}", null),
        ("regions/one", null, Repository, null),
        ("regions/one", Repository, null, "stop storing"),
        ("regions/one", Repository, "{'key':'secret','store':{'store':'/b'}}", "store \"/b\", with the same region key"),
        ("regions/one", Repository, "{'key':'secret2','store':{'store':'/a'}}", "region key SHA-256"),
        ("regions/two", null, Repository, "backups of two"),
        ("prices.json", "{}", null, null),
    ];

    private QuorumWorld _world = null!;

    private ApprovalRequests Requests => _world.Module.Approvals;

    public async ValueTask InitializeAsync() => _world = await QuorumWorld.StartAsync();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Theory]
    [InlineData("{'forward':[{'name':'siem','to':'a:1'}]}", true)]
    [InlineData("{'forward':[{'name':'other','to':'b:1'},{'name':'renamed','to':'a:1'}]}", true)]
    [InlineData("{'forward':7}", true)]
    [InlineData("{'forward':[{'name':'siem','to':'b:1'}]}", false)]
    [InlineData("{'keepDays':400}", false)]
    [InlineData(null, false)]
    public async Task Settings_have_a_receiver_until_its_address_is_gone(string? setting, bool hasReceiver)
    {
        Assert.Null(await SetAsync("hsm/audit", setting));

        Assert.Equal(hasReceiver, _world.Module.Jobs.HasReceiver("a:1"));
    }

    [Fact]
    public async Task No_change_needs_approvals_without_a_quorum()
    {
        foreach ((string name, string? before, string? after, _) in Changes)
        {
            Assert.Null(await SetAsync(name, before));
            Assert.Null(await SetAsync(name, after));
        }
    }

    [Fact]
    public async Task Only_changes_that_keep_less_need_approvals()
    {
        await _world.TurnOnAsync();
        foreach ((string name, string? before, string? after, string? operation) in Changes)
        {
            if (await SetAsync(name, before) is not null)
            {
                await ApproveAsync("admin", "admin2");
                Assert.Null(await SetAsync(name, before));
            }

            Assert.True((await SetAsync(name, after) is null) == (operation is null), $"{name}: {before} to {after}");
            if (operation is not null)
            {
                string shown = Assert.Single(Requests.Waiting).Operations;
                Assert.Contains(operation, shown, StringComparison.Ordinal);
                Assert.DoesNotContain("secret", shown, StringComparison.Ordinal);
                await ApproveAsync("admin");
                Assert.NotNull(await SetAsync(name, after));
                await ApproveAsync("admin2");
                Assert.Null(await SetAsync(name, after));
            }

            Assert.Empty(Requests.Open);
        }
    }

    [Fact]
    public async Task Ambiguous_records_open_no_request()
    {
        await _world.TurnOnAsync();

        Assert.NotNull(await SetAsync("api/cluster", "{'retention_days':90,'retention_days':7}"));
        Assert.NotNull(await SetAsync("kms/trail_days", "'1'"));
        Assert.NotNull(await WriteAsync("deletions/newest", new() { ["subject"] = "a\nb" }));
        Assert.NotNull(await WriteAsync("deletions/newest", new() { ["subject"] = new string('a', 5000) }));
        Assert.Empty(Requests.Open);
    }

    [Fact]
    public async Task Acceptance_of_a_backup_covers_only_the_settings_of_a_restore()
    {
        await _world.TurnOnAsync();
        Assert.Null(await SetAsync("regions/one", Repository));

        _world.Module.SharedRecords.NoteAcceptedBackup();

        Assert.Null(await SetAsync("regions/one", null));
        Assert.NotNull(await SetAsync("api/cluster", "{'retention_days':7}"));
        Assert.NotNull(await WriteAsync("deletions/newest", new() { ["subject"] = "all" }));
    }

    [Fact]
    public async Task Listed_machine_changes_only_its_description_alone()
    {
        await _world.TurnOnAsync();
        Assert.Null(await ListAsync("a"));
        (string, JsonNode)[] edits =
        [
            ("name", "b"),
            ("address", "192.0.2.9"),
            ("zone", "z"),
            ("certificate", Pem("x")),
            ("stage", "Joining"),
            ("stage", "Leaving"),
            ("stage", "leaving"),
            ("is_being_removed", true),
            ("is_stolen", true),
            ("is_second", true),
            ("hsms", new JsonArray()),
        ];

        foreach ((string, JsonNode) edit in edits)
        {
            Assert.True(await ListAsync("a", edit) is not null, edit.Item1);
        }

        Assert.NotNull(await WriteAsync("machines/a", null));
        Assert.Null(await ListAsync("a", ("kms_server", "kms-a")));
        Assert.Null(await ListAsync("b", ("store", "another etcd")));
        Assert.NotNull(await ListAsync("b"));
        Assert.Null(await ListAsync("a", ("store", "recovered"), ("certificate", Pem("new"))));
    }

    [Fact]
    public async Task Join_and_removal_each_need_their_one_request()
    {
        await _world.TurnOnAsync();
        byte[] pin = SHA256.HashData("b"u8);
        Assert.Null(await ListAsync("a"));
        await Requests.OpenAsync(
            $"{MachineOperationTexts.Add("b", "192.0.2.1", "a", "shares", pin)}\nadmit its HSM",
            "",
            QuorumService.Cluster,
            TestHsm.Cancel
        );
        await ApproveAsync("admin");
        Assert.NotNull(await ListAsync("b", ("stage", "Joining")));

        await ApproveAsync("admin2");
        Assert.NotNull(await ListAsync("b", ("certificate", Pem("b") + Pem("x"))));
        Assert.NotNull(await ListAsync("b", ("address", "192.0.2.9")));
        Assert.Null(await ListAsync("b", ("stage", "Joining")));
        Assert.Null(await WriteAsync("machines/b", null));
        Assert.Null(await ListAsync("b", ("stage", "Joining")));
        Assert.Null(await ListAsync("b"));
        Assert.Null((await Requests.TakeAsync("admit its HSM", QuorumService.Cluster, TestHsm.Cancel)).Cause);
        Assert.NotNull(await ListAsync("b", ("hsms", new JsonArray(TestHsm.HsmName))));
        Assert.Null(await ListAsync("b", ("hsms", new JsonArray("hsm-other", "hsm-added"))));

        await Requests.OpenAsync(MachineOperationTexts.Remove("b", "192.0.2.1", pin), "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");
        Assert.Null(await ListAsync("b", ("is_being_removed", true)));
        Assert.Null(await ListAsync("b", ("is_being_removed", true), ("stage", "Leaving")));
        Assert.NotNull(await ListAsync("b", ("is_being_removed", true)));
        Assert.Null(await ListAsync("b", ("stage", "Leaving"), ("store", "removed")));
        Assert.NotNull(await ListAsync("b", ("stage", "Joining")));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Stolen_mark_needs_both_operations_and_stays(bool approvesRemoval, bool approvesTheft)
    {
        await _world.TurnOnAsync();
        Assert.NotNull(await ListAsync("a", ("is_stolen", true)));
        Assert.Null(await ListAsync("a"));
        string removal = MachineOperationTexts.Remove(approvesRemoval ? "a" : "b", "192.0.2.1", SHA256.HashData("a"u8));
        string theft = MachineOperationTexts.TreatAsStolen(approvesTheft ? "a" : "b");
        await Requests.OpenAsync($"{removal}\n{theft}", "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");

        bool isMarked = await ListAsync("a", ("is_being_removed", true), ("is_stolen", true)) is null;

        Assert.Equal(approvesRemoval && approvesTheft, isMarked);
        if (isMarked)
        {
            Assert.NotNull(await ListAsync("a", ("is_being_removed", true)));
        }
    }

    [Fact]
    public async Task Removal_of_a_stolen_machine_finishes_when_its_hsm_is_no_member()
    {
        // Only a machine with a member can be marked as stolen. The second record stands for that member's withdrawal.
        Assert.Null(await ListAsync("b", ("is_stolen", true), ("hsms", new JsonArray(TestHsm.HsmName))));
        Assert.Null(await ListAsync("b", ("is_being_removed", true), ("is_stolen", true)));
        await _world.TurnOnAsync();
        string removal = MachineOperationTexts.Remove("b", "192.0.2.1", SHA256.HashData("b"u8));
        string theft = MachineOperationTexts.TreatAsStolen("b");
        await Requests.OpenAsync($"{removal}\n{theft}", "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");

        Assert.Null(await ListAsync("b", ("is_being_removed", true), ("is_stolen", true), ("stage", "Leaving")));
        Assert.Null(await ListAsync("b", ("is_stolen", true), ("stage", "Leaving"), ("store", "removed")));
    }

    [Fact]
    public async Task Approved_removal_cannot_look_finished_while_the_machine_has_an_hsm()
    {
        await _world.TurnOnAsync();
        Assert.Null(await ListAsync("a"));
        string removal = MachineOperationTexts.Remove("a", "192.0.2.1", SHA256.HashData("a"u8));
        await Requests.OpenAsync(removal, "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");

        Assert.NotNull(await ListAsync("a", ("stage", "Leaving")));
        Assert.Null(await ListAsync("a", ("is_being_removed", true)));
        Assert.NotNull(await ListAsync("a", ("is_being_removed", true), ("stage", "Leaving")));
        Assert.NotNull(await ListAsync("a", ("is_being_removed", true), ("hsms", new JsonArray())));
    }

    [Theory]
    [InlineData("kms-a", false)]
    [InlineData("kms-b", true)]
    public async Task Approved_removal_cannot_look_finished_while_the_machine_has_its_own_kms_server(string serverOfOther, bool mayLeave)
    {
        await KmsKeys.KmsHsm.EnrolAsync(_world.Hsm, "kms-b");
        Assert.Null(await ListAsync("a", ("kms_server", serverOfOther)));
        Assert.Null(await ListAsync("b", ("is_being_removed", true), ("kms_server", "kms-b")));
        await _world.TurnOnAsync();
        await Requests.OpenAsync(MachineOperationTexts.Remove("b", "192.0.2.1", SHA256.HashData("b"u8)), "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");

        var refusal = await ListAsync("b", ("is_being_removed", true), ("kms_server", "kms-b"), ("stage", "Leaving"));

        Assert.Equal(mayLeave, refusal is null);
    }

    [Theory]
    [InlineData("Member")]
    [InlineData("Leaving")]
    public async Task Record_of_a_leaving_machine_cannot_be_overwritten(string stage)
    {
        Assert.Null(await ListAsync("a"));
        Assert.Null(await ListLeavingAsync());
        await _world.TurnOnAsync();
        await Requests.OpenAsync(MachineOperationTexts.Remove("b", "192.0.2.1", SHA256.HashData("b"u8)), "", QuorumService.Cluster, TestHsm.Cancel);
        await ApproveAsync("admin", "admin2");

        Assert.NotNull(await ListLeavingAsync(("store", "another etcd")));
        Assert.NotNull(await ListLeavingAsync(("store", "removed"), ("stage", "Member")));
        Assert.NotNull(await ListLeavingAsync(("store", "removed"), ("certificate", Pem("x"))));
        Assert.NotNull(await ListLeavingAsync(("kms_server", "kms-other")));
        Assert.Null(await ListLeavingAsync(("stage", "Leaving")));
        Assert.Null(await ListAsync("a", ("store", "recovered")));

        Task<Cause?> ListLeavingAsync(params (string, JsonNode)[] edits) =>
            ListAsync("b", [("is_being_removed", true), ("stage", stage), ("kms_server", "kms-b"), .. edits]);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("zone", "b")]
    [InlineData("kms_server", "kms-other")]
    [InlineData("stage", "Leaving")]
    [InlineData("stage", "Joining")]
    public async Task Approved_move_changes_only_the_address_and_the_certificate(string? member, string? value)
    {
        Assert.Null(await ListAsync("a"));
        Assert.Null(await ListAsync("b"));
        await _world.TurnOnAsync();
        Assert.NotNull(await MoveAsync("192.0.2.9", "next"));
        Assert.Equal(MachineOperationTexts.Move("a", "192.0.2.1", "192.0.2.9", SHA256.HashData("next"u8)), Assert.Single(Requests.Waiting).Operations);
        await ApproveAsync("admin", "admin2");

        Assert.NotNull(await MoveAsync("192.0.2.8", "next"));
        Assert.NotNull(await MoveAsync("192.0.2.9", "other"));
        Assert.Equal(member is null, await MoveAsync("192.0.2.9", "next", member is null ? [] : [(member, value!)]) is null);

        Task<Cause?> MoveAsync(string address, string certificate, params (string, JsonNode)[] edits) =>
            ListAsync("a", [("address", address), ("certificate", Pem(certificate)), .. edits]);
    }

    [Fact]
    public async Task Stolen_mark_is_refused_when_the_hsms_have_left()
    {
        Assert.Null(await ListAsync("b", ("is_being_removed", true)));
        Assert.NotNull(await ListAsync("b", ("is_being_removed", true), ("is_stolen", true)));
    }

    private static string Pem(string content) => PemEncoding.WriteString("CERTIFICATE", Encoding.ASCII.GetBytes(content)) + "\n";

    private Task<Cause?> ListAsync(string name, params (string Member, JsonNode Value)[] edits)
    {
        var machine = new JsonObject
        {
            ["name"] = name,
            ["zone"] = "a",
            ["address"] = "192.0.2.1",
            ["certificate"] = Pem(name),
            ["store"] = "etcd",
            ["stage"] = "Member",
            ["hsms"] = new JsonArray(name == "a" ? TestHsm.HsmName : "hsm-other"),
        };
        Array.ForEach(edits, edit => machine[edit.Member] = edit.Value);
        return WriteAsync($"machines/{name}", machine);
    }

    private Task<Cause?> SetAsync(string name, string? value) =>
        WriteAsync($"shared-settings/{name}", value is null ? null : new() { ["json"] = value.Replace('\'', '"') });

    private async Task<Cause?> WriteAsync(string name, JsonObject? content)
    {
        var record = new SharedRecord(name, Encoding.UTF8.GetBytes(content?.ToJsonString() ?? ""));
        Outcome<ulong> done = await _world.Module.SharedRecords.WriteAsync(_world.Module.SharedRecords.Read().Version, record, TestHsm.Cancel);
        Assert.True(!done.IsOk || done.Value == _world.Module.SharedRecords.Read().Version);
        return done.Cause;
    }

    private async Task ApproveAsync(params string[] admins)
    {
        RequestInfo request = Assert.Single(Requests.Waiting);
        byte[] digest = OperationTexts.Digest(TestHsm.ClusterName, request.Id, request.Expires, request.Operations);
        foreach (string admin in admins)
        {
            Assert.Null((await Requests.ApproveAsync(request.Id, admin, _world.Signer(admin).Sign(digest), "", TestHsm.Cancel)).Cause);
        }
    }
}
