namespace Strongroom.CloudHsmCli.Logins;

/// <summary>logout: ends the login. This also deletes the session keys.</summary>
internal static class LogoutCommand
{
    public static Command Create(CommandShell shell) => shell.Define("logout", "Log out of the cluster", RunAsync);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        await call.Cluster().LogOutAsync(call.Cancel);
        return JsonValue.Create("Logout successful");
    }
}
