using System.Globalization;
using Strongroom.Aws.Identities;

namespace Strongroom.AdminCli.Iam;

/// <summary><c>strongroom iam access-key</c> manages the access keys with which requests are signed.</summary>
internal static class KeyCommands
{
    private static readonly Argument<string> KeyId = new("ID") { Description = "the key, AKIA…" };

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
        ExampleHelp.Group(
            "access-key",
            "Manage access keys, with which users sign their requests.",
            "strongroom iam access-key list",
            DeploymentCommand.Create(
                "create",
                "Create an access key and print it. Its secret is shown only once.",
                "strongroom iam access-key create --user app --json",
                CreateAsync,
                IamCommand.Account,
                IamCommand.User,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create(
                "list",
                "List the access keys of all users, and when each was last used.",
                "strongroom iam access-key list",
                List,
                CommandLineOptions.Json
            ),
            DeploymentCommand.Create(
                "disable",
                "Disable an access key, and the sessions that were started with it.",
                "strongroom iam access-key disable AKIA…",
                (parsed, cancel) => SetDisabledAsync(parsed, isDisabled: true, cancel),
                KeyId
            ),
            DeploymentCommand.Create(
                "enable",
                "Enable a disabled access key.",
                "strongroom iam access-key enable AKIA…",
                (parsed, cancel) => SetDisabledAsync(parsed, isDisabled: false, cancel),
                KeyId
            ),
            DeploymentCommand.Create(
                "delete",
                "Delete an access key. It is refused at once, and so are all sessions that were started with it.",
                "strongroom iam access-key delete AKIA…",
                DeleteAsync,
                KeyId
            )
        );

    private static async Task CreateAsync(ParseResult parsed, CancellationToken cancel)
    {
        var user = parsed.GetValue(IamCommand.User)!;
        var output = await IamCommand.RunOperationAsync(parsed, "CreateAccessKey", cancel, ("UserName", user));
        var key = new PrintedNewKey(user, output["AccessKeyId"], output["SecretAccessKey"]);
        if (parsed.WantsJson())
        {
            Results.Print(key, PrintedJson.Default.PrintedNewKey);
        }
        else
        {
            Screen.Line($"export AWS_ACCESS_KEY_ID={ShellWord.Quote(key.AccessKeyId)}");
            Screen.Line($"export AWS_SECRET_ACCESS_KEY={ShellWord.Quote(key.SecretAccessKey)}");
        }
    }

    private static async Task DeleteAsync(ParseResult parsed, CancellationToken cancel)
    {
        var id = parsed.GetValue(KeyId)!;
        await IamCommand.RunOperationAsync(parsed, "DeleteAccessKey", cancel, ("AccessKeyId", id));
        Screen.Done($"deleted {id}");
    }

    private static async Task SetDisabledAsync(ParseResult parsed, bool isDisabled, CancellationToken cancel)
    {
        var id = parsed.GetValue(KeyId)!;
        await IamCommand.RunOperationAsync(parsed, "UpdateAccessKey", cancel, ("AccessKeyId", id), ("Status", isDisabled ? "Inactive" : "Active"));
        Screen.Done($"{(isDisabled ? "disabled" : "enabled")} {id}");
    }

    private static void List(ParseResult parsed)
    {
        var identities = IamCommand.OpenIdentities(parsed);
        var uses = new SharedKeyUses(identities.Records).Read();
        PrintedKey[] keys =
        [
            .. from user in identities.Read().Record.Users
            from key in user.Keys
            let use = uses.GetValueOrDefault(key.Id)
            select new PrintedKey(user.Account, user.Name, key.Id, key.Created, key.IsDisabled ? "Inactive" : "Active", use?.Time, use?.Service, use?.Region),
        ];
        string[] headings = ["access key", "user", "account", "created", "state", "last used"];
        Results.Print(parsed, keys, PrintedJson.Default.PrintedKeyArray, headings, RowOf);
    }

    private static Cell[] RowOf(PrintedKey key)
    {
        var state = key.Status == "Active" ? new Cell("active", Tone.Good) : new Cell("disabled", Tone.Waiting);
        var lastUse = key.LastUsed is { } used ? $"{FormatDay(used)}, {key.LastService}" : "never";
        return [key.AccessKeyId, key.User, key.Account, FormatDay(key.Created), state, lastUse];
    }

    private static string FormatDay(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
