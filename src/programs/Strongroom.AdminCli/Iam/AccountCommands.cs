namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam account</c> manages accounts. The users of an account can't see the resources of other accounts.</summary>
internal static class AccountCommands
{
    private static readonly Argument<string?> Number = new("NUMBER")
    {
        Description = "12 digits. Use the number of your AWS account to keep its ARNs valid. Default: a random number",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static Command Create() =>
        ExampleHelp.Group(
            "account",
            "Manage accounts. Each account has its own users and keys.",
            "strongroom iam account list",
            DeploymentCommand.Create(
                "create",
                "Create an account and print its number.",
                "strongroom iam account create",
                CreateAsync,
                Number,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create("list", "List the accounts.", "strongroom iam account list", List, CommandLineOptions.Json)
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var account = await IamCommand.RunOperationAsync(parsed, "CreateAccount", cancel, ("AccountId", parsed.GetValue(Number)));
        Results.Print(parsed, "account", account["AccountId"]);
    }

    private static void List(ParseResult parsed) => Results.PrintLines(parsed, IamCommand.ReadRecord(parsed).Accounts);
}
