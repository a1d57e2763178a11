using System.Text;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.CloudHsmCli.Quorum;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Users;

/// <summary>
/// user change-mfa token-sign: turns a user's second factor on (--token) or off (--deregister, or --disable as in some pages of AWS). The
/// user or an admin can do this.
/// </summary>
internal static class ChangeMfaCommand
{
    private static readonly Option<string> Username = CommonOptions.Username();
    private static readonly Option<string> Role = CommonOptions.Role();
    private static readonly Option<string?> Password = new("--change-password") { Description = "also set this new password", HelpName = "PASSWORD" };
    private static readonly Option<string?> Token = new("--token") { Description = "the token file to write, for the user to sign", HelpName = "PATH" };
    private static readonly Option<bool> Deregister = new("--deregister", "--disable") { Description = "remove the second factor" };
    private static readonly Option<bool> ChangeQuorum = new("--change-quorum") { Description = "also register the key for approvals" };

    public static Command Create(CommandShell shell) =>
        shell.Define("token-sign", "Change a user's second factor", RunAsync, Username, Role, Password, Token, Deregister, ChangeQuorum, ApprovalFile.Option);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var identity = Identity.Of(call.Need(Username), call.Need(Role));
        var tokenPath = call.Get(Token);
        var registers = tokenPath is not null;
        var deregisters = call.Get(Deregister);
        if (registers == deregisters)
        {
            throw new CommandRefusedException("Give either --token or --deregister");
        }

        var cluster = await call.LoggedInAsync();
        var password = call.Get(Password) is { } given ? Encoding.UTF8.GetBytes(given) : null;
        using var clearedOnExit = new ClearedBytes(password);
        var change = new ChangeMfaRequest(
            identity.Name,
            (ulong)identity.Role,
            call.Get(ChangeQuorum),
            Password: password is null ? null : (ReadOnlyMemory<byte>?)password
        );
        if (tokenPath is not null)
        {
            change = await AddSignedChallengeAsync(call, cluster, tokenPath, change);
        }

        await ApprovalFile.SendIfGivenAsync(call);
        await cluster.Client.ChangeMfaAsync(change, call.Cancel);
        return identity.ToJson();
    }

    private static async Task<ChangeMfaRequest> AddSignedChallengeAsync(Call call, ClusterLink cluster, string path, ChangeMfaRequest change)
    {
        var challenge = (await cluster.Client.BeginMfaRegistrationAsync(change.Name, (Role)change.Role, call.Cancel)).ToArray();
        await QuorumTokenFile.WriteAsync(path, QuorumTokenFile.Unsigned(challenge), call.Cancel);
        var signature = ChallengeFiles.AskForSignature(call.Prompt, path);
        var publicKey = ChallengeFiles.ReadPublicKey(call.Prompt.AskForLine("Enter public key PEM file path"));
        return change with { Key = publicKey, Challenge = challenge, Signature = signature };
    }
}
