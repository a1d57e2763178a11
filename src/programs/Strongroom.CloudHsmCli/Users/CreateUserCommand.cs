using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>user create: creates a user. Only an admin can do this.</summary>
internal static class CreateUserCommand
{
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();
    private static readonly Option<string?> Password = CommonOptions.Password("the new user's password (default: ask twice)");

    public static Command Create(CommandShell shell) => shell.Define("create", "Create a user", RunAsync, Username, Role, Password, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var identity = Identity.Of(call.Need(Username), call.Need(Role));
        var cluster = await call.LoggedInAsync();
        var password = PasswordChoice.ReadNew(call.Prompt, call.Get(Password));
        using var clearedOnExit = new ClearedBytes(password);
        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.CreateUserAsync(identity.Name, identity.Role, password, call.Cancel);
        return identity.ToJson();
    }
}
