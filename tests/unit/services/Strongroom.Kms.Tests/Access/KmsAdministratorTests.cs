using System.Text.Json.Nodes;
using Strongroom.Aws.ApiModels;

namespace Strongroom.Kms.Tests.Access;

/// <summary>The row "a KMS administrator" of the threat model. This person's IAM policy allows everything.</summary>
public sealed class KmsAdministratorTests(KmsWorld world)
{
    private const string Everything = """{"Statement":{"Effect":"Allow","Action":"*","Resource":"*"}}""";

    // IAM policies decide these, and none returns a key. As in AWS, an account can retire its grants. A destroyed KMIP object can be restored.
    // A client's new certificate is like an access key: it needs iam:CreateAccessKey, and approvals under approve-rights.
    private static readonly string[] DecidedByIam =
    [
        "RetireGrant",
        "RenewKmipClient",
        "RevokeKmipClient",
        "CreateKmipKey",
        "DestroyKmipObject",
        "RestoreKmipObject",
        "RenameKmipObject",
        "RevokeKmipObject",
    ];

    [Fact]
    public async Task No_operation_gets_round_a_key_policy()
    {
        var person = world.AddUser("kms-administrator", Everything);
        var policy = $$"""{"Statement":{"Effect":"Allow","Principal":{"AWS":"{{world.UserArn("admin")}}"},"Action":"kms:*","Resource":"*"} }""";
        var requests = await EveryOperation.PrepareAsync(world, policy);
        var passed = new List<string>();
        foreach (var (operation, request) in requests)
        {
            var answer = await world.CallAsync(person, operation, request);
            var isRefused = answer.Result == "AccessDeniedException" || (bool?)answer.Body["IsReplaced"] == false;
            if (!isRefused)
            {
                passed.Add(answer.Result == "OK" ? operation : $"{operation}: {answer.Message}");
            }
        }

        Assert.True(passed.ToHashSet().SetEquals(DecidedByIam), string.Join('\n', passed));
    }

    [Fact]
    public async Task No_operation_shortens_a_waiting_period()
    {
        var key = await world.KeyAsync();
        var requests = new List<(string Operation, JsonObject Input)>();
        foreach (
            var operation in ServiceModel
                .Kms.Operations.Where(one => one.Value.Input?.Members.ContainsKey("KeyId") == true)
                .Select(one => one.Key)
                .Except(["CancelKeyDeletion"])
        )
        {
            requests.Add((operation, await KeyRequests.MakeAsync(world, operation, key)));
        }

        Assert.NotEqual("OK", (await world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = key, ["PendingWindowInDays"] = 6 })).Result);
        var date = (await world.CallAsync("ScheduleKeyDeletion", new() { ["KeyId"] = key })).Ok["DeletionDate"];
        foreach (var (operation, input) in requests)
        {
            input["PendingWindowInDays"] = 7;
            await world.CallAsync(operation, input);
        }

        Assert.Equal($"{date}", $"{(await world.CallAsync("DescribeKey", new() { ["KeyId"] = key })).Ok["KeyMetadata"]!["DeletionDate"]}");
    }
}
