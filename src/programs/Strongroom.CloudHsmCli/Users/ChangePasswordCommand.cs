using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>user change-password, by the user or an admin. It also unlocks the user and ends all its logins.</summary>
internal static class ChangePasswordCommand
{
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();
    private static readonly Option<string?> Password = CommonOptions.Password("the new password (default: ask twice)");

    private static readonly Option<bool> DeregisterMfa = new("--deregister-mfa") { Description = "remove the second factor" };
    private static readonly Option<bool> DeregisterQuorum = new("--deregister-quorum") { Description = "also remove the user's key for approvals" };

    public static Command Create(CommandShell shell) =>
        shell.Define("change-password", "Change a user's password", RunAsync, Username, Role, Password, DeregisterMfa, DeregisterQuorum, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var identity = Identity.Of(call.Need(Username), call.Need(Role));
        var cluster = await call.LoggedInAsync();
        var password = PasswordChoice.ReadNew(call.Prompt, call.Get(Password));
        using var clearedOnExit = new ClearedBytes(password);
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.ChangePasswordAsync(identity.Name, identity.Role, password, call.Get(DeregisterQuorum), call.Get(DeregisterMfa), call.Cancel);
        return identity.ToJson();
    }
}
