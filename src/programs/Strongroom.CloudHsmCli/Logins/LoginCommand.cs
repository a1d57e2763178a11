using Strongroom.CloudHsmCli.Quorum;

namespace Strongroom.CloudHsmCli.Logins;

/// <summary>
/// login: logs in for the next commands of interactive mode. Outside interactive mode, it only tests the password. With mfa-token-sign, the
/// user also signs a challenge from the HSM.
/// </summary>
internal static class LoginCommand
{
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();
    private static readonly Option<string?> Password = CommonOptions.Password();
    private static readonly Option<string> Token = CommonOptions.Required<string>("--token", "the token file to write, for you to sign", "PATH");

    public static Command Create(CommandShell shell)
    {
        var command = shell.Define("login", "Log in to the cluster", RunAsync, Username, Role, Password);
        command.Add(shell.Define("mfa-token-sign", "Log in with a password and a signature", RunWithMfaAsync, Token));
        return command;
    }

    private static async Task<JsonNode> RunAsync(Call call)
    {
        using var credentials = ReadCredentials(call);
        await call.Cluster().LogInAsync(credentials, call.Cancel);
        return credentials.Identity.ToJson();
    }

    private static async Task<JsonNode> RunWithMfaAsync(Call call)
    {
        using var credentials = ReadCredentials(call);
        var cluster = call.Cluster();
        var path = call.Need(Token);
        var challenge = (await cluster.Client.BeginMfaLoginAsync(credentials.Identity.UserType, credentials.Identity.Name, call.Cancel)).ToArray();
        await QuorumTokenFile.WriteAsync(path, QuorumTokenFile.Unsigned(challenge), call.Cancel);
        await cluster.LogInAsync(credentials, challenge, ChallengeFiles.AskForSignature(call.Prompt, path), call.Cancel);
        return credentials.Identity.ToJson();
    }

    private static Credentials ReadCredentials(Call call)
    {
        var identity = Identity.Of(RequireOption(call, Username), RequireOption(call, Role));
        return new Credentials(identity, PasswordChoice.ReadExisting(call.Prompt, call.Get(Password)));
    }

    // The parser can't require these options, because the command has a subcommand.
    private static string RequireOption(Call call, Option<string> option) =>
        call.Get(option) ?? throw new CommandRefusedException($"Option '{option.Name}' is required.");
}
