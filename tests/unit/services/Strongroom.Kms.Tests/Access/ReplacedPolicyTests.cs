using System.Text.Json.Nodes;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Kms.Tests.Access;

/// <summary>A key policy that locks everybody out is replaced by the cluster's admins.</summary>
public sealed class ReplacedPolicyTests(KmsWorld world)
{
    private const string Nobody = """{"Statement":{"Effect":"Deny","Principal":"*","Action":"kms:*","Resource":"*"}}""";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Admins_replace_a_policy_that_locks_everybody_out()
    {
        var key = await LockedAsync();
        var request = new JsonObject { ["KeyId"] = key };
        var wanted = (await world.CallAsync("ReplaceKeyPolicy", request)).Ok;
        Assert.Contains($"arn:aws:iam::{world.Account}:root", wanted["Policy"]!.GetValue<string>(), StringComparison.Ordinal);
        var statement = wanted["Statement"]!.GetValue<string>();
        Assert.Contains(key, statement, StringComparison.Ordinal);
        Assert.EndsWith(JsonNode.Parse((string)wanted["Policy"]!)!.ToJsonString(), statement, StringComparison.Ordinal);
        Assert.Equal("AccessDeniedException", (await world.CallAsync("GetKeyPolicy", request)).Result);

        await using var control = new ControlClient(Path.Combine(world.Hsm.State, "control.sock"));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.ApproveRepairAsync(statement, [Credential("wrong password")], Cancel));
        await Assert.ThrowsAsync<HsmRefusedException>(() => control.ApproveRepairAsync(statement, [], Cancel));
        var approval = await control.ApproveRepairAsync(statement, [Credential("adminpassword")], Cancel);

        // An approval of only the hashes is refused.
        var blind = await control.ApproveRepairAsync(statement.Split(". The new policy")[0], [Credential("adminpassword")], Cancel);
        var unseen = new JsonObject { ["KeyId"] = key, ["Approval"] = Convert.ToBase64String(blind.Span) };
        Assert.Equal("AccessDeniedException", (await world.CallAsync("ReplaceKeyPolicy", unseen)).Result);

        // An approval is for one policy.
        var other = new JsonObject
        {
            ["KeyId"] = key,
            ["Policy"] = """{"Statement":{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"}}""",
            ["Approval"] = Convert.ToBase64String(approval.Span),
        };
        Assert.Equal("AccessDeniedException", (await world.CallAsync("ReplaceKeyPolicy", other)).Result);
        var approved = new JsonObject { ["KeyId"] = key, ["Approval"] = Convert.ToBase64String(approval.Span) };
        Assert.Equal((false, true), ((bool)wanted["IsReplaced"]!, (bool)(await world.CallAsync("ReplaceKeyPolicy", approved)).Ok["IsReplaced"]!));
        Assert.Equal("OK", (await world.CallAsync("Encrypt", new JsonObject { ["KeyId"] = key, ["Plaintext"] = "aGk=" })).Result);

        // The approval also can't be reused after the policy has changed.
        await world.CallAsync("PutKeyPolicy", Locking(key));
        Assert.Equal("OK", (await world.CallAsync("ReplaceKeyPolicy", approved)).Result);
    }

    [Fact]
    public async Task Only_callers_who_may_replace_policies_see_the_statement_to_approve()
    {
        var request = new JsonObject { ["KeyId"] = await LockedAsync() };
        var user = world.AddUser("may-put", """{"Statement":{"Effect":"Allow","Action":["kms:PutKeyPolicy","kms:GetKeyPolicy"],"Resource":"*"}}""");
        Assert.Equal("AccessDeniedException", (await world.CallAsync(user, "ReplaceKeyPolicy", request)).Result);
        Assert.NotEqual("OK", (await world.CallAsync(world.Stranger, "ReplaceKeyPolicy", request)).Result);
    }

    private async Task<string> LockedAsync()
    {
        var key = await world.KeyAsync();
        Assert.Equal("OK", (await world.CallAsync("PutKeyPolicy", Locking(key))).Result);
        Assert.Equal("AccessDeniedException", (await world.CallAsync("PutKeyPolicy", Locking(key))).Result);
        return key;
    }

    private static JsonObject Locking(string key) =>
        new()
        {
            ["KeyId"] = key,
            ["Policy"] = Nobody,
            ["BypassPolicyLockoutSafetyCheck"] = true,
        };

    private static WireAdminWord Credential(string password) => new("admin", System.Text.Encoding.UTF8.GetBytes(password), null);
}
