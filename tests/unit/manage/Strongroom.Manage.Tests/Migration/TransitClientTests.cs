using Strongroom.Migration.Tokens;

namespace Strongroom.Manage.Tests.Migration;

public sealed class TransitClientTests
{
    [Fact]
    public async Task Only_the_cleanup_reaches_Vault_when_the_migration_is_cancelled()
    {
        List<string> requests = [];
        await using var server = await ScriptedServer.StartAsync(http =>
        {
            requests.Add($"{http.Request.Method} {http.Request.Path}");
            return Task.CompletedTask;
        });
        var variables = new Dictionary<string, string> { ["VAULT_ADDR"] = $"{server.Url}", ["VAULT_TOKEN"] = "token" };
        var cancelled = new CancellationToken(canceled: true);
        using var vault = new TransitClient("transit", name => variables.GetValueOrDefault(name), cancelled);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => vault.CallAsync(HttpMethod.Get, "keys/orders"));
        await vault.CallDespiteCancelAsync(HttpMethod.Delete, "keys/temporary");

        Assert.Equal("DELETE /v1/transit/keys/temporary", Assert.Single(requests));
    }
}
