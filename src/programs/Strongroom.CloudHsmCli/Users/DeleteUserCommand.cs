using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>user delete, only for admins. If the user owns keys, --new-owner must name who gets them.</summary>
internal static class DeleteUserCommand
{
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();

    private static readonly Option<string?> NewOwner = new("--new-owner")
    {
        Description = "crypto-user who gets the deleted user's keys and other objects; without this option, a user who owns keys can't be deleted",
        HelpName = "NAME",
    };

    public static Command Create(CommandShell shell) =>
        shell.Define("delete", "Delete a user. A user who owns keys needs --new-owner", RunAsync, Username, Role, NewOwner, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var identity = Identity.Of(call.Need(Username), call.Need(Role));
        var cluster = await call.LoggedInAsync();
        var newOwner = call.Get(NewOwner);
        if (newOwner is not null && identity.Role != Wire.Role.CryptoUser)
        {
            throw new CommandRefusedException("--new-owner: only crypto-users own keys");
        }

        await ApprovalFile.SendIfGivenAsync(call);
        var answer = identity.ToJson();
        if (newOwner is null)
        {
            await cluster.Client.DeleteUserAsync(identity.Name, identity.Role, call.Cancel);
        }
        else
        {
            answer["new-owner"] = newOwner;
            answer["objects-handed-over"] = await cluster.Client.DeleteUserAsync(identity.Name, newOwner, call.Cancel);
        }

        return answer;
    }
}
