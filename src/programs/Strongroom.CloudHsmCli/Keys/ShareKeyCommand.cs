using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Keys;

/// <summary>
/// key share and key unshare: the owner of a key lets another user use it, or ends this. The other user can only use the key. Unsharing
/// takes effect from that user's next call on.
/// </summary>
internal static class ShareKeyCommand
{
    private static readonly Option<string[]> Filter = CommonOptions.Filter();
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.OneOf("--role", "the user's role", "ROLE", CommonOptions.CryptoUserRole);

    private static Option[] Options => [Filter, Username, Role, ApprovalFile.Option];

    public static Command Share(CommandShell shell) =>
        shell.Define(
            "share",
            "Let another crypto user use a key",
            call => RunAsync(call, "shared", (client, key, user) => client.ShareKeyAsync(key, user, call.Cancel)),
            Options
        );

    public static Command Unshare(CommandShell shell) =>
        shell.Define(
            "unshare",
            "Stop sharing a key with a crypto user",
            call => RunAsync(call, "unshared", (client, key, user) => client.UnshareKeyAsync(key, user, call.Cancel)),
            Options
        );

    private static async Task<JsonNode> RunAsync(Call call, string done, Func<HsmClient, ulong, string, Task> change)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var cluster = await call.LoggedInAsync();
        var session = await cluster.SessionAsync(call.Cancel);
        var key = await filter.FindOneAsync(session, call.Cancel);
        await ApprovalFile.ShowAsync(call);
        await change(cluster.Client, key, call.Need(Username));
        return Call.Message($"Key {done} successfully");
    }
}
