using System.Text;
using Strongroom.CloudHsmCli.Logins;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// cluster activate: sets the password of the first admin. In CloudHSM, the first caller can do this. Here it also requires the activation
/// code, which was shown when the cluster was created. The code comes from --activation-code or STRONGROOM_ACTIVATION_CODE. If neither is
/// set, the command asks for it.
/// </summary>
internal static class ActivateCommand
{
    private const string CodeVariable = "STRONGROOM_ACTIVATION_CODE";
    private static readonly Option<string?> Password = CommonOptions.Password("the admin's password (default: ask twice)");
    private static readonly Option<string?> Code = new("--activation-code")
    {
        Description = $"the one-time activation code (default: {CodeVariable}, or ask)",
        HelpName = "CODE",
    };

    public static Command Create(CommandShell shell) => shell.Define("activate", "Set the first admin's password", RunAsync, Password, Code);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var cluster = call.Cluster();
        if ((await cluster.Client.GetClusterInfoAsync(call.Cancel)).State == (ulong)HsmState.Active)
        {
            throw new CommandRefusedException("The cluster is already active");
        }

        var givenCode = call.Get(Code) ?? call.Shell.Variable(CodeVariable);
        var code = givenCode is null ? call.Prompt.AskForPassword("Enter the one-time activation code") : Encoding.UTF8.GetBytes(givenCode);
        using var clearedCode = new ClearedBytes(code);
        var password = PasswordChoice.ReadNew(call.Prompt, call.Get(Password));
        using var clearedPassword = new ClearedBytes(password);
        await cluster.Client.ActivateAsync(code, password, call.Cancel);
        await Console.Error.WriteLineAsync(HealthCommand.OnlyAdmin);
        return JsonValue.Create("Cluster activation successful");
    }
}
