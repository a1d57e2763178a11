using System.Text.Json;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam account</c> manages accounts. The users of an account can't see the resources of other accounts.</summary>
internal static class AccountCommands
{
    private static readonly Option<string?> Number = new("--number")
    {
        Description = "12 digits. Use the number of your AWS account to keep its ARNs valid. Default: a random number",
        HelpName = "NUMBER",
    };

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("account", "Manage accounts. Each account has its own users and keys.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create an account and print its number.",
                    "strongroom iam account create",
                    CreateAsync,
                    CommandLineOptions.Directory,
                    Number,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the accounts.",
                    "strongroom iam account list",
                    ListAsync,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
            },
            "strongroom iam account list"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var made = await IamCommand.RunAsync(parsed, "CreateAccount", cancel, ("AccountId", parsed.GetValue(Number)));
        Results.Print(parsed, "account", made["AccountId"]);
        return 0;
    }

    private static Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var identities = IamCommand.Open(parsed);
        var record = identities.Read().Record;
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(record.Accounts, PrintedJson.Default.StringArray));
        }
        else
        {
            foreach (var account in record.Accounts)
            {
                Screen.Line(account);
            }
        }

        return Task.FromResult(0);
    }
}
