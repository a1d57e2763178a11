using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws;
using Strongroom.Aws.ApiModels;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Policies;
using Strongroom.Aws.Requests;
using Strongroom.Aws.Serving;
using Strongroom.Aws.Sts;
using Strongroom.Deployment.Backups.Catalog;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Wire;
using Role = Strongroom.Aws.Identities.Role;
using Shape = Strongroom.Aws.ApiModels.Shape;

namespace Strongroom.CloudHsmApi.Tests;

/// <summary>The API over fake HSMs, with a clock that does not advance. Nothing is done in the background unless the test says so.</summary>
internal sealed class ApiWorld : IDisposable
{
    public const string Region = "eu-west-1";
    public const string Account = "000000000001";
    public const string OtherAccount = "000000000002";

    private static readonly UserPolicy[] Everything = [new("everything", """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""")];
    private static readonly Role Restorer = new(OtherAccount, "restorer", "AROARESTORER", DateTimeOffset.UnixEpoch, "", Everything, 3600);

    private readonly TemporaryDirectory _folder = new();
    private readonly PassedTime _passed;
    private CloudHsmService _api;

    public ApiWorld()
    {
        _passed = new PassedTime(null, Clock, Clock.Boot);
        _api = Open();
    }

    public FakeFleet Fleet { get; } = new();

    public TestClock Clock { get; } = new();

    /// <summary>Each account has a user alice, who may do everything.</summary>
    public IdentityRecord Identities { get; set; } =
        new(
            IdentityRecord.CurrentFormat,
            [Account, OtherAccount],
            [.. new[] { Account, OtherAccount }.Select(account => new User(account, "alice", $"AIDAALICE{account}", DateTimeOffset.UnixEpoch, [], Everything))],
            [Restorer]
        );

    /// <summary>A session, named work, of the other account's role restorer.</summary>
    public static Caller RoleSession { get; } = RoleSessions.CallerOf(Restorer, "work");

    /// <summary>As if the process was killed and started again.</summary>
    public void Restart()
    {
        _api.Dispose();
        _api = Open();
    }

    /// <summary>Stores a backup's policy as releases before 0.10 did.</summary>
    public void DropPolicyIds(string backup)
    {
        _api.Dispose();
        using (var records = ApiFile.Open(new Layout(_folder.Path)))
        {
            records.ChangeBackup(backup, entry => entry with { PolicyIds = null });
        }

        _api = Open();
    }

    public ClusterEntry EntryOf(string cluster) => ApiFile.ReadFrom(new Layout(_folder.Path)).Find(cluster)!;

    /// <summary>Runs the background work, including the checks that run every 5 s.</summary>
    public Task SettleAsync()
    {
        Clock.Advance(TimeSpan.FromSeconds(5));
        return _api.SettleAsync(TestContext.Current.CancellationToken);
    }

    /// <summary>Sends a request and checks that the model knows each member of the answer.</summary>
    public Task<JsonObject> CallAsync(string operation, JsonObject input, string account = Account, string region = Region) =>
        CallAsync(operation, input, new Caller(account, $"arn:aws:iam::{account}:user/alice", Identities.FindUser(account, "alice").Id), region);

    /// <summary>The same for a certain caller.</summary>
    public async Task<JsonObject> CallAsync(string operation, JsonObject input, Caller caller, string region = Region)
    {
        var rights = new CallerRights(
            new KnownIdentities(Identities),
            caller,
            ConditionKeys.CreateContext(caller, new CallOrigin("127.0.0.1", IsSecure: true, region), Clock.Now)
        );
        var answer = await _api.AnswerAsync(
            new AwsCall(operation, input, caller, region, "request") { Rights = rights },
            TestContext.Current.CancellationToken
        );
        RequireKnown(answer, ServiceModel.CloudHsm.Operations[operation].Output!);
        return answer;
    }

    /// <summary>The same through all checks of a served request, for a user with one policy.</summary>
    public Task<JsonObject> CallByPolicyAsync(string policy, string operation, JsonObject input)
    {
        var bob = new User(Account, "bob", "AIDABOB", DateTimeOffset.UnixEpoch, [], [new UserPolicy("test", policy)]);
        return CheckedCall.AnswerAsync(
            _api,
            ServiceModel.CloudHsm.Operations[operation],
            JsonInput.Read(JsonText.Bytes(input), ServiceModel.CloudHsm.Operations[operation].Input),
            (new Caller(Account, bob.Arn, bob.Id), new KnownIdentities(Identities with { Users = [.. Identities.Users, bob] })),
            new CallOrigin("127.0.0.1", true, Region),
            "request",
            Clock.Now,
            TestContext.Current.CancellationToken
        );
    }

    /// <summary>The error of a request that is refused.</summary>
    public async Task<AwsException> RefusedAsync(string operation, JsonObject input, string account = Account, string region = Region)
    {
        var refusal = await Assert.ThrowsAsync<AwsException>(() => CallAsync(operation, input, account, region));
        Assert.Contains(refusal.Code, ServiceModel.CloudHsm.Operations[operation].Errors.Keys);
        return refusal;
    }

    public async Task<string> CreateClusterAsync(string account = Account) =>
        Id(
            await CallAsync(
                "CreateCluster",
                new()
                {
                    ["HsmType"] = "hsm2m.medium",
                    ["Mode"] = "NON_FIPS",
                    ["SubnetIds"] = new JsonArray("subnet-0000000a", "subnet-0000000b"),
                },
                account
            ),
            "Cluster",
            "ClusterId"
        );

    public async Task<string> CreateHsmAsync(string cluster, string zone = "a", string account = Account) =>
        Id(await CallAsync("CreateHsm", new() { ["ClusterId"] = cluster, ["AvailabilityZone"] = Region + zone }, account), "Hsm", "HsmId");

    /// <summary>A cluster with one HSM and an admin, and with the backup of its activation.</summary>
    public async Task<string> ActiveClusterAsync(string account = Account)
    {
        var cluster = await CreateClusterAsync(account);
        await CreateHsmAsync(cluster, account: account);
        await SettleAsync();
        await CallAsync(
            "InitializeCluster",
            new()
            {
                ["ClusterId"] = cluster,
                ["SignedCert"] = "cert",
                ["TrustAnchor"] = "ca",
            },
            account
        );
        Fleet.Set(cluster, HsmState.Active);
        await SettleAsync();
        return cluster;
    }

    public async Task<JsonObject> DescribeAsync(string cluster) =>
        Assert
            .Single(
                (await CallAsync("DescribeClusters", new() { ["Filters"] = new JsonObject { ["clusterIds"] = new JsonArray(cluster) } }))["Clusters"]!.AsArray()
            )!
            .AsObject();

    public async Task<string> StateAsync(string cluster) => (string)(await DescribeAsync(cluster))["State"]!;

    public async Task<JsonObject[]> BackupsAsync(string account = Account, string region = Region) =>
        [.. (await CallAsync("DescribeBackups", [], account, region))["Backups"]!.AsArray().Select(backup => backup!.AsObject())];

    public static string Id(JsonObject answer, string member, string id) => (string)answer[member]![id]!;

    public void Dispose()
    {
        _api.Dispose();
        _folder.Dispose();
    }

    private CloudHsmService Open() => new(ApiFile.Open(new Layout(_folder.Path)), Fleet, Fleet, Account, Region, Clock, _passed, NullLogger.Instance);

    private static void RequireKnown(JsonNode? value, Shape shape)
    {
        switch (value)
        {
            case JsonObject answer when shape.Kind == ShapeKind.Structure:
                Assert.Empty(answer.Select(member => member.Key).Except(shape.Members.Keys));
                Assert.Empty(shape.Required.Except(answer.Select(member => member.Key)));
                Assert.All(answer, member => RequireKnown(member.Value, shape.Members[member.Key]));
                break;
            case JsonArray items:
                Assert.All(items, item => RequireKnown(item, shape.Item!));
                break;
            case JsonValue text when shape.Values.Count > 0:
                Assert.Contains((string)text!, shape.Values);
                break;
            default:
                break;
        }
    }
}
