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

    public static Command Share(CommandShell shell) => shell.Define("share", "Let another crypto user use a key", call => RunAsync(call, share: true), Options);

    public static Command Unshare(CommandShell shell) =>
        shell.Define("unshare", "Stop sharing a key with a crypto user", call => RunAsync(call, share: false), Options);

    private static async Task<JsonNode> RunAsync(Call call, bool share)
    {
        var filter = KeyFilter.Parse(call.Need(Filter));
        var cluster = await call.LoggedInAsync();
        var session = await cluster.SessionAsync(call.Cancel);
        var key = await filter.FindOneAsync(session, call.Cancel);
        await ApprovalFile.SendIfGivenAsync(call);
        var user = call.Need(Username);
        await (share ? cluster.Client.ShareKeyAsync(key, user, call.Cancel) : cluster.Client.UnshareKeyAsync(key, user, call.Cancel));
        return Call.Message(share ? "Key shared successfully" : "Key unshared successfully");
    }
}
