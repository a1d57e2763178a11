using Strongroom.CloudHsmCli.Keys;

namespace Strongroom.CloudHsmCli.Quorum;

/// <summary>quorum token-sign list and delete: list and delete the valid tokens of the HSM.</summary>
internal static class QuorumTokenCommands
{
    private const string Own = "user";
    private const string All = "all";

    private static readonly Option<string> Scope = CommonOptions.OneOf("--scope", "your own tokens, or everybody's", "SCOPE", Own, All);

    public static Command List(CommandShell shell) => shell.Define("list", "List the valid quorum tokens", ListAsync);

    public static Command Delete(CommandShell shell) => shell.Define("delete", "Delete quorum tokens", DeleteAsync, Scope);

    private static async Task<JsonNode> ListAsync(Call call)
    {
        var cluster = await call.LoggedInAsync();
        var tokens = await cluster.Client.ListQuorumTokensAsync(call.Cancel);
        return new JsonObject { ["tokens"] = new JsonArray([.. tokens.Select(Describe)]) };
    }

    private static async Task<JsonNode> DeleteAsync(Call call)
    {
        var cluster = await call.LoggedInAsync();
        await cluster.Client.DeleteQuorumTokensAsync(call.Need(Scope) == All, call.Cancel);
        return JsonValue.Create("Deletion of quorum token(s) successful");
    }

    // A token for an admin service has Key = 0. It is printed with different fields than a token for a key.
    private static JsonObject Describe(WireQuorumToken token) =>
        token.Key == 0
            ? new JsonObject
            {
                ["username"] = token.User,
                ["service"] = Service.NameOf(token.Service),
                ["approvals-required"] = token.Required,
                ["number-of-approvals"] = token.Approvals,
                ["token-timeout-seconds"] = token.Seconds,
                ["cluster-coverage"] = "full",
            }
            : new JsonObject
            {
                ["username"] = token.User,
                ["service"] = Service.NameOf(token.Service),
                ["key-reference"] = KeyReference.Format(token.Key),
                ["minimum-token-count"] = 1,
            };
}
