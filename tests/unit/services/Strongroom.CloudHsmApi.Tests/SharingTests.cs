using System.Text.Json.Nodes;
using Strongroom.Aws;

namespace Strongroom.CloudHsmApi.Tests;

public sealed class SharingTests
{
    [Theory]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"000000000002"},"Action":["cloudhsm:DescribeBackups","cloudhsm:CreateCluster"]}""", true, true)]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":["arn:aws:iam::000000000002:root"]},"Action":"cloudhsm:Describe*","Resource":"*"}""", true, false)]
    [InlineData(
        """{"Effect":"Allow","Principal":"*","Action":"cloudhsm:*"},{"Effect":"Deny","Principal":{"AWS":"arn:aws:iam::000000000002:user/alice"},"Action":"cloudhsm:CreateCluster"}""",
        true,
        false
    )]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"000000000003"},"Action":"*"}""", false, false)]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*","Resource":"arn:aws:cloudhsm:eu-west-1:000000000001:backup/backup-other"}""", false, false)]
    public async Task Backup_policy_grants_access_to_another_account(string statements, bool mayDescribe, bool mayRestore)
    {
        using var world = new ApiWorld();
        var cluster = await world.ActiveClusterAsync();
        world.Fleet.DeleteByCommand(cluster);
        var arn = await ShareAsync(world, statements);
        var shared = (await world.CallAsync("DescribeBackups", new() { ["Shared"] = true }, ApiWorld.OtherAccount))["Backups"]!.AsArray();
        Assert.Equal(mayDescribe ? 1 : 0, shared.Count);
        var restore = new JsonObject
        {
            ["HsmType"] = "hsm2m.medium",
            ["SubnetIds"] = new JsonArray("subnet-0000000a"),
            ["SourceBackupId"] = arn,
        };
        if (!mayRestore)
        {
            Assert.Equal("CloudHsmResourceNotFoundException", (await world.RefusedAsync("CreateCluster", restore, ApiWorld.OtherAccount)).Code);
            return;
        }

        // The backup stays its owner's, whatever the other account does with the cluster.
        await world.CallAsync("CreateCluster", restore, ApiWorld.OtherAccount);
        await world.CreateHsmAsync(cluster, account: ApiWorld.OtherAccount);
        await world.CallAsync(
            "ModifyCluster",
            new()
            {
                ["ClusterId"] = cluster,
                ["BackupRetentionPolicy"] = new JsonObject { ["Type"] = "DAYS", ["Value"] = "7" },
            },
            ApiWorld.OtherAccount
        );
        await world.SettleAsync();
        world.Fleet.Set(cluster, Wire.HsmState.Active);
        world.Clock.Advance(TimeSpan.FromDays(30));
        await world.SettleAsync();
        Assert.Equal(arn, (string)Assert.Single(await world.BackupsAsync())["BackupArn"]!);
        Assert.Single(await world.BackupsAsync(ApiWorld.OtherAccount));
    }

    [Theory]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam::000000000002:role/restorer"},"Action":"cloudhsm:*"}""", true)]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"arn:aws:sts::000000000002:assumed-role/restorer/work"},"Action":"cloudhsm:*"}""", true)]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"arn:aws:sts::000000000002:assumed-role/restorer/other"},"Action":"cloudhsm:*"}""", false)]
    [InlineData(
        """{"Effect":"Allow","Principal":"*","Action":"*"},{"Effect":"Deny","Principal":{"AWS":"arn:aws:iam::000000000002:role/restorer"},"Action":"*"}""",
        false
    )]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*","Condition":{"StringEquals":{"aws:PrincipalType":"AssumedRole"} } }""", true)]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*","Condition":{"StringEquals":{"aws:PrincipalType":"User"} } }""", false)]
    public async Task Backup_policy_grants_access_to_a_role_session(string statements, bool isShared)
    {
        using var world = new ApiWorld();
        world.Fleet.DeleteByCommand(await world.ActiveClusterAsync());
        var arn = await ShareAsync(world, statements);
        Assert.Equal(
            isShared ? 1 : 0,
            (await world.CallAsync("DescribeBackups", new() { ["Shared"] = true }, ApiWorld.RoleSession))["Backups"]!.AsArray().Count
        );
        var restore = world.CallAsync(
            "CreateCluster",
            new()
            {
                ["HsmType"] = "hsm2m.medium",
                ["SubnetIds"] = new JsonArray("subnet-0000000a"),
                ["SourceBackupId"] = arn,
            },
            ApiWorld.RoleSession
        );
        Assert.Equal(isShared ? null : "CloudHsmResourceNotFoundException", ((AwsException?)await Record.ExceptionAsync(() => restore))?.Code);
    }

    [Fact]
    public async Task Policy_does_not_apply_to_a_later_user_with_the_same_name()
    {
        const string Alice = "arn:aws:iam::000000000002:user/alice";
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        var arn = await ShareAsync(world, $$"""{"Effect":"Allow","Principal":{"AWS":"{{Alice}}"},"Action":"*"}""");
        Assert.Single((await world.CallAsync("DescribeBackups", new() { ["Shared"] = true }, ApiWorld.OtherAccount))["Backups"]!.AsArray());

        world.Identities = world.Identities with
        {
            Users = [.. world.Identities.Users.Select(user => user.Arn == Alice ? user with { Id = "AIDALATER" } : user)],
        };
        Assert.Empty((await world.CallAsync("DescribeBackups", new() { ["Shared"] = true }, ApiWorld.OtherAccount))["Backups"]!.AsArray());
        Assert.Contains(
            "\"AIDAALICE000000000002\"",
            (string)(await world.CallAsync("GetResourcePolicy", new() { ["ResourceArn"] = arn }))["Policy"]!,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":"ALICE"},"Action":"*"}""", 1, 0)]
    [InlineData("""{"Effect":"Allow","Principal":{"AWS":["ALICE","000000000002"]},"Action":"*"}""", 1, 1)]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*"},{"Effect":"Deny","NotPrincipal":{"AWS":"ALICE"},"Action":"*"}""", 1, 0)]
    [InlineData("""{"Effect":"Allow","Principal":"*","Action":"*"},{"Effect":"Deny","Principal":{"AWS":"ALICE"},"Action":"*"}""", 0, 0)]
    public async Task Name_without_an_id_gives_no_access_to_a_later_user(string statements, int seenByFirst, int seenByLater)
    {
        const string Alice = "arn:aws:iam::000000000002:user/alice";
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        var arn = await ShareAsync(world, statements.Replace("ALICE", Alice, StringComparison.Ordinal));
        world.DropPolicyIds(arn.Split('/')[^1]);
        Assert.Equal(seenByFirst, await CountSharedAsync());

        world.Identities = world.Identities with
        {
            Users = [.. world.Identities.Users.Select(user => user.Arn == Alice ? user with { Id = "AIDALATER", Created = DateTimeOffset.MaxValue } : user)],
        };
        Assert.Equal(seenByLater, await CountSharedAsync());

        async Task<int> CountSharedAsync() =>
            (await world.CallAsync("DescribeBackups", new() { ["Shared"] = true }, ApiWorld.OtherAccount))["Backups"]!.AsArray().Count;
    }

    [Theory]
    [InlineData("", "not valid JSON")]
    [InlineData("""{"Statement":[{"Effect":"Deny","Principal":{"AWS":"arn:aws:iam::000000000002:user/nobody"},"Action":"*"}]}""", "do not exist")]
    [InlineData("[]", "must be a JSON object")]
    [InlineData(
        """{"Statement":[{"Effect":"Allow","Principal":"*","Action":"*","Condition":{"StringEquals":{"aws:Unknown":"x"} } }]}""",
        "aws:Unknown is not supported"
    )]
    [InlineData("""{"Statement":[{"Effect":"Allow","Principal":"x","Action":"*"}]}""", "Principal")]
    [InlineData("""{"Statement":[{"Effect":"Allow","Principal":"*","Action":7}]}""", "not * or service:operation")]
    [InlineData("""{"Statement":[{"Effect":"Maybe","Principal":"*","Action":"*"}]}""", "Effect")]
    [InlineData("""{"Statement":[null]}""", "must be a JSON object")]
    public async Task Policy_with_unsupported_elements_is_refused(string policy, string why)
    {
        using var world = new ApiWorld();
        await world.ActiveClusterAsync();
        var arn = (string)(await world.BackupsAsync())[0]["BackupArn"]!;
        var refusal = await world.RefusedAsync("PutResourcePolicy", new() { ["ResourceArn"] = arn, ["Policy"] = policy });
        Assert.Equal("CloudHsmInvalidRequestException", refusal.Code);
        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
    }

    // Puts the policy on the only backup, and returns the backup's ARN.
    private static async Task<string> ShareAsync(ApiWorld world, string statements)
    {
        var arn = (string)(await world.BackupsAsync())[0]["BackupArn"]!;
        await world.CallAsync("PutResourcePolicy", new() { ["ResourceArn"] = arn, ["Policy"] = $$"""{"Version":"2012-10-17","Statement":[{{statements}}]}""" });
        return arn;
    }
}
