using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Wire;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>What each operation answers in each state of a cluster or backup. The tables are written by hand: a changed answer is a decision.</summary>
public sealed class OperationsByStateTests
{
    // ok, none: CloudHsmResourceNotFoundException, bad: CloudHsmInvalidRequestException
    private const string Clusters = """
        state               Describe            Initialize Modify Delete CreateHsm DeleteHsm Tag  Untag ListTags
        missing             -                   none       none   none   none      none      none none  none
        foreign             -                   none       none   none   none      none      none none  none
        empty               UNINITIALIZED       bad        ok     ok     ok        none      ok   ok    ok
        first-hsm-begun     UNINITIALIZED       bad        ok     bad    bad       ok        ok   ok    ok
        uninitialized       UNINITIALIZED       ok         ok     bad    bad       ok        ok   ok    ok
        initialized         INITIALIZED         bad        ok     bad    ok        ok        ok   ok    ok
        active              ACTIVE              bad        ok     bad    ok        ok        ok   ok    ok
        second-hsm-begun    UPDATE_IN_PROGRESS  bad        ok     bad    ok        ok        ok   ok    ok
        degraded            DEGRADED            bad        ok     bad    ok        ok        ok   ok    ok
        without-hsms        ACTIVE              bad        ok     ok     ok        none      ok   ok    ok
        deletion-begun      DELETE_IN_PROGRESS  bad        bad    bad    bad       bad       ok   ok    ok
        deleted             DELETED             none       none   none   none      none      none none  none
        made-by-a-command   ACTIVE              bad        ok     bad    ok        ok        ok   ok    ok
        """;

    private const string Backups = """
        state               Describe            Delete Restore Modify Copy PutPolicy GetPolicy DeletePolicy Tag  ListTags CreateCluster
        missing             -                   none   none    none   none none      none      none         none none     none
        foreign             -                   none   none    none   none none      none      none         none none     none
        being-made          CREATE_IN_PROGRESS  bad    bad     bad    bad  bad       ok        ok           ok   ok       bad
        ready               READY               ok     bad     ok     ok   ok        ok        ok           ok   ok       ok
        pending-deletion    PENDING_DELETION    bad    ok      bad    bad  bad       ok        ok           ok   ok       bad
        """;

    public static TheoryData<string, string, string> ClusterCells => Cells(Clusters);

    public static TheoryData<string, string, string> BackupCells => Cells(Backups);

    [Theory]
    [MemberData(nameof(ClusterCells))]
    public async Task Result_of_a_cluster_operation_depends_on_the_cluster_state(string state, string operation, string expected)
    {
        using var world = new ApiWorld();
        var (cluster, hsm) = await ClusterAsync(world, state);
        if (operation == "Describe")
        {
            var shown = (await world.CallAsync("DescribeClusters", new() { ["Filters"] = new JsonObject { ["clusterIds"] = new JsonArray(cluster) } }))[
                "Clusters"
            ]!.AsArray();
            Assert.Equal(expected, shown is [{ } only] ? (string)only["State"]! : "-");
            return;
        }

        var input = new JsonObject { [operation.EndsWith("ag", StringComparison.Ordinal) || operation == "ListTags" ? "ResourceId" : "ClusterId"] = cluster };
        Assert.Equal(
            expected,
            await AnswerAsync(
                world,
                operation switch
                {
                    "Initialize" => ("InitializeCluster", With(input, ("SignedCert", "cert"), ("TrustAnchor", "ca"))),
                    "Modify" => ("ModifyCluster", With(input, ("BackupRetentionPolicy", new JsonObject { ["Type"] = "DAYS", ["Value"] = "30" }))),
                    "Delete" => ("DeleteCluster", input),
                    "CreateHsm" => ("CreateHsm", With(input, ("AvailabilityZone", "eu-west-1b"))),
                    "DeleteHsm" => ("DeleteHsm", With(input, ("HsmId", hsm))),
                    "Tag" => ("TagResource", With(input, ("TagList", new JsonArray(new JsonObject { ["Key"] = "k", ["Value"] = "v" })))),
                    "Untag" => ("UntagResource", With(input, ("TagKeyList", new JsonArray("k")))),
                    _ => (operation, input),
                }
            )
        );
    }

    [Theory]
    [MemberData(nameof(BackupCells))]
    public async Task Result_of_a_backup_operation_depends_on_the_backup_state(string state, string operation, string expected)
    {
        using var world = new ApiWorld();
        var backup = await BackupAsync(world, state);
        if (operation == "Describe")
        {
            var shown = (await world.CallAsync("DescribeBackups", new() { ["Filters"] = new JsonObject { ["backupIds"] = new JsonArray(backup) } }))[
                "Backups"
            ]!.AsArray();
            Assert.Equal(expected, shown is [{ } only] ? (string)only["BackupState"]! : "-");
            return;
        }

        var arn = new JsonObject { ["ResourceArn"] = $"arn:aws:cloudhsm:{ApiWorld.Region}:{ApiWorld.Account}:backup/{backup}" };
        var id = new JsonObject { ["BackupId"] = backup };
        Assert.Equal(
            expected,
            await AnswerAsync(
                world,
                operation switch
                {
                    "Delete" => ("DeleteBackup", id),
                    "Restore" => ("RestoreBackup", id),
                    "Modify" => ("ModifyBackupAttributes", With(id, ("NeverExpires", true))),
                    "Copy" => ("CopyBackupToRegion", With(id, ("DestinationRegion", "eu-north-1"))),
                    "PutPolicy" => (
                        "PutResourcePolicy",
                        With(arn, ("Policy", """{"Statement":[{"Effect":"Allow","Principal":{"AWS":"000000000002"},"Action":"cloudhsm:*"}]}"""))
                    ),
                    "GetPolicy" => ("GetResourcePolicy", arn),
                    "DeletePolicy" => ("DeleteResourcePolicy", arn),
                    "Tag" => (
                        "TagResource",
                        new JsonObject { ["ResourceId"] = backup, ["TagList"] = new JsonArray(new JsonObject { ["Key"] = "k", ["Value"] = "v" }) }
                    ),
                    "CreateCluster" => (
                        "CreateCluster",
                        new JsonObject
                        {
                            ["HsmType"] = "hsm2m.medium",
                            ["SubnetIds"] = new JsonArray("subnet-0000000a"),
                            ["SourceBackupId"] = backup,
                        }
                    ),
                    _ => (operation, new JsonObject { ["ResourceId"] = backup }),
                }
            )
        );
    }

    private static async Task<(string Cluster, string Hsm)> ClusterAsync(ApiWorld world, string state)
    {
        if (state is "missing")
        {
            return ("cluster-nowherenowh", "hsm-nowherenowh");
        }

        if (state is "made-by-a-command")
        {
            var made = world.Fleet.MakeByCommand(HsmState.Active, world.Clock.Now);
            return (made, world.Fleet.Read().Hsms[0].Hsm);
        }

        if (state is "foreign")
        {
            var foreign = await world.ActiveClusterAsync(ApiWorld.OtherAccount);
            return (foreign, world.Fleet.Read().Hsms[0].Hsm);
        }

        if (state is "empty" or "first-hsm-begun" or "uninitialized" or "deletion-begun" or "deleted")
        {
            var young = await world.CreateClusterAsync();
            var first = state is "first-hsm-begun" or "uninitialized" ? await world.CreateHsmAsync(young) : "hsm-nowherenowh";
            if (state.StartsWith("delet", StringComparison.Ordinal))
            {
                await world.CallAsync("DeleteCluster", new() { ["ClusterId"] = young });
            }

            if (state is "uninitialized" or "deleted")
            {
                await world.SettleAsync();
            }

            return (young, first);
        }

        var cluster = await world.ActiveClusterAsync();
        var hsm = world.Fleet.Read().Hsms[0].Hsm;
        switch (state)
        {
            case "initialized":
                cluster = await world.CreateClusterAsync();
                hsm = await world.CreateHsmAsync(cluster);
                await world.SettleAsync();
                world.Fleet.Set(cluster, HsmState.Initialized);
                break;
            case "second-hsm-begun":
                await world.CreateHsmAsync(cluster, "b");
                break;
            case "degraded":
                world.Fleet.Set(cluster, null);
                break;
            case "without-hsms":
                await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = hsm });
                await world.SettleAsync();
                break;
            default:
                break;
        }

        return (cluster, hsm);
    }

    private static async Task<string> BackupAsync(ApiWorld world, string state)
    {
        if (state == "missing")
        {
            return "backup-nowherenowh";
        }

        var cluster = await world.ActiveClusterAsync(state == "foreign" ? ApiWorld.OtherAccount : ApiWorld.Account);
        var backup = (string)Assert.Single(await world.BackupsAsync(state == "foreign" ? ApiWorld.OtherAccount : ApiWorld.Account))["BackupId"]!;
        if (state == "being-made")
        {
            await world.CallAsync("CopyBackupToRegion", new() { ["BackupId"] = backup, ["DestinationRegion"] = "eu-north-1" });
            var copy = (string)Assert.Single(await world.BackupsAsync(region: "eu-north-1"))["BackupId"]!;
            await world.SettleAsync();
            await world.CallAsync("CopyBackupToRegion", new() { ["BackupId"] = copy, ["DestinationRegion"] = ApiWorld.Region }, region: "eu-north-1");
            return (string)Assert.Single(await world.BackupsAsync(), one => (string)one["BackupId"]! != backup)["BackupId"]!;
        }

        if (state == "pending-deletion")
        {
            await world.CallAsync("DeleteBackup", new() { ["BackupId"] = backup });
        }

        if (state == "ready")
        {
            // A cluster can be created from the backup after the backup's own cluster is deleted.
            await world.CallAsync("DeleteHsm", new() { ["ClusterId"] = cluster, ["HsmId"] = world.Fleet.Read().Hsms[0].Hsm });
            await world.SettleAsync();
            await world.CallAsync("DeleteCluster", new() { ["ClusterId"] = cluster });
            await world.SettleAsync();
        }

        return backup;
    }

    private static async Task<string> AnswerAsync(ApiWorld world, (string Operation, JsonObject Input) request)
    {
        try
        {
            await world.CallAsync(request.Operation, request.Input);
            return "ok";
        }
        catch (AwsException refusal)
        {
            return refusal.Code switch
            {
                "CloudHsmResourceNotFoundException" => "none",
                "CloudHsmInvalidRequestException" => "bad",
                var other => other,
            };
        }
    }

    private static JsonObject With(JsonObject input, params (string Name, JsonNode Value)[] more)
    {
        foreach (var (name, value) in more)
        {
            input[name] = value;
        }

        return input;
    }

    private static TheoryData<string, string, string> Cells(string table)
    {
        string[][] rows = [.. table.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
        return
        [
            .. rows[1..]
                .SelectMany(row => row[1..].Select((expected, column) => new TheoryDataRow<string, string, string>(row[0], rows[0][column + 1], expected))),
        ];
    }
}
