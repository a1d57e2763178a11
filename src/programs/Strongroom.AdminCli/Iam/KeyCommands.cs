using System.Globalization;
using System.Text.Json;
using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam key</c> manages the access keys with which requests are signed.</summary>
internal static class KeyCommands
{
    private static readonly Option<string> KeyId = new("--access-key-id")
    {
        Description = "the key, AKIA…",
        HelpName = "KEY",
        Required = true,
    };

    /// <summary>A new key, as <c>--json</c> prints it. Its secret can't be shown again.</summary>
    public sealed record PrintedNewKey(string User, string AccessKeyId, string SecretAccessKey);

    /// <summary>One key, as <c>--json</c> prints it.</summary>
    public sealed record PrintedKey(
        string Account,
        string User,
        string AccessKeyId,
        DateTimeOffset Created,
        string Status,
        DateTimeOffset? LastUsed,
        string? LastService,
        string? LastRegion
    );

    public static Command Create() =>
        ExampleHelp.Add(
            new Command("key", "Manage access keys, with which users sign their requests.")
            {
                CommandLineOptions.Command(
                    "create",
                    "Create an access key and print it. Its secret is shown only once.",
                    "strongroom iam key create --user app --json",
                    CreateAsync,
                    CommandLineOptions.Directory,
                    IamCommand.Account,
                    IamCommand.User,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "list",
                    "List the access keys of all users, and when each was last used.",
                    "strongroom iam key list",
                    ListAsync,
                    CommandLineOptions.Directory,
                    CommandLineOptions.Json
                ),
                CommandLineOptions.Command(
                    "disable",
                    "Disable an access key, and the sessions that were started with it.",
                    "strongroom iam key disable --access-key-id AKIA…",
                    (parsed, cancel) => SetDisabledAsync(parsed, isDisabled: true, cancel),
                    CommandLineOptions.Directory,
                    KeyId
                ),
                CommandLineOptions.Command(
                    "enable",
                    "Enable a disabled access key.",
                    "strongroom iam key enable --access-key-id AKIA…",
                    (parsed, cancel) => SetDisabledAsync(parsed, isDisabled: false, cancel),
                    CommandLineOptions.Directory,
                    KeyId
                ),
                CommandLineOptions.Command(
                    "delete",
                    "Delete an access key. It is refused at once, and so are all sessions that were started with it.",
                    "strongroom iam key delete --access-key-id AKIA…",
                    DeleteAsync,
                    CommandLineOptions.Directory,
                    KeyId
                ),
            },
            "strongroom iam key list"
        );

    private static async Task<int> CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var made = await IamCommand.RunAsync(parsed, "CreateAccessKey", cancel, IamCommand.UserName(parsed));
        var key = (Id: made["AccessKeyId"], Secret: made["SecretAccessKey"]);
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(new PrintedNewKey(parsed.GetValue(IamCommand.User)!, key.Id, key.Secret), PrintedJson.Default.PrintedNewKey));
        }
        else
        {
            Screen.Line($"export AWS_ACCESS_KEY_ID={ShellWord.Quote(Printable.Text(key.Id))}");
            Screen.Line($"export AWS_SECRET_ACCESS_KEY={ShellWord.Quote(Printable.Text(key.Secret))}");
        }

        return 0;
    }

    private static async Task<int> DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        var id = parsed.GetValue(KeyId)!;
        await IamCommand.RunAsync(parsed, "DeleteAccessKey", cancel, ("AccessKeyId", id));
        Screen.Done($"deleted {id}");
        return 0;
    }

    private static async Task<int> SetDisabledAsync(ParseResult parsed, bool isDisabled, CancellationToken cancel)
    {
        var id = parsed.GetValue(KeyId)!;
        await IamCommand.RunAsync(parsed, "UpdateAccessKey", cancel, ("AccessKeyId", id), ("Status", isDisabled ? "Inactive" : "Active"));
        Screen.Done($"{(isDisabled ? "disabled" : "enabled")} {id}");
        return 0;
    }

    private static Task<int> ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var identities = IamCommand.Open(parsed);
        var uses = new SharedKeyUses(identities.Records).Read();
        PrintedKey[] keys =
        [
            .. from user in identities.Read().Record.Users
            from key in user.Keys
            let use = uses.GetValueOrDefault(key.Id)
            select new PrintedKey(user.Account, user.Name, key.Id, key.Created, key.IsDisabled ? "Inactive" : "Active", use?.Time, use?.Service, use?.Region),
        ];
        if (parsed.GetValue(CommandLineOptions.Json))
        {
            Screen.Line(JsonSerializer.Serialize(keys, PrintedJson.Default.PrintedKeyArray));
        }
        else
        {
            Screen.Table(
                ["access key", "user", "account", "created", "state", "last used"],
                [
                    .. keys.Select(key =>
                        new Cell[]
                        {
                            key.AccessKeyId,
                            key.User,
                            key.Account,
                            Day(key.Created),
                            key.Status == "Active" ? new Cell("active", Tone.Good) : new Cell("disabled", Tone.Waiting),
                            key.LastUsed is { } used ? $"{Day(used)}, {key.LastService}" : "never",
                        }
                    ),
                ]
            );
        }

        return Task.FromResult(0);
    }

    private static string Day(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
