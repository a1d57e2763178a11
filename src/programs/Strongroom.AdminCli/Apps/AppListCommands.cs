using System.Text;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Approvals;
using Strongroom.AdminCli.Clusters;
using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Kms.Maintenance;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Apps;

/// <summary><c>strongroom app list</c> and <c>app show</c>.</summary>
internal static class AppListCommands
{
    private const int MaxOperations = 3;

    private static readonly string[] CredentialHeadings = ["credential", "name", "state", "last used", "ends"];
    private static readonly string[] HsmHeadings = ["HSM key", "label", "owner", "other users"];
    private static readonly string[] KmsHeadings = ["KMS key", "aliases", "state", "through", "operations", "conditions"];

    public static Command CreateList() =>
        DeploymentCommand.Create(
            "list",
            "List the applications. Needs no login.",
            "strongroom app list",
            ListAsync,
            ClusterCommand.Cluster,
            CommandLineOptions.Json
        );

    public static Command CreateShow() =>
        DeploymentCommand.Create(
            "show",
            "List an application's credentials with their last use, and the keys that it can use. A crypto-user needs an admin.",
            "strongroom app show web --as alice",
            ShowAsync,
            [ClusterCommand.Cluster, .. CommandApprovals.PasswordOptions, SecondFactorLogin.Token, CommandLineOptions.Json, AppOptions.Name]
        );

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var applications = await new ApplicationList(parsed.Layout(), parsed.FindCluster()).ListAsync(cancel);
        Results.Print(parsed, ["application", "crypto user", "IAM user", "access keys"], applications, RowOf);
    }

    private static async Task ShowAsync(ParseResult parsed, CancellationToken cancel)
    {
        var applications = new ApplicationList(parsed.Layout(), parsed.FindCluster());
        var application = await applications.RequireAsync(parsed.GetValue(AppOptions.Name)!, cancel);
        using var approvals = new CommandApprovals(parsed);
        await using var admin = await AppOptions.LoginIfNeededAsync(application.CryptoUser is not null, approvals, cancel);
        List<Credential> credentials = [];
        WireUserKey[] hsmKeys = [];
        UsableKey[] kmsKeys = [];
        if (application.CryptoUser is { } cryptoUser)
        {
            var details = await AppDescription.AskHsmAsync(admin!.Client, cryptoUser.Name, cancel);
            credentials.AddRange(AppDescription.ListHsmCredentials(cryptoUser, details, applications.FindRevocation(application.Name)?.PasswordEnded));
            hsmKeys = details.Keys;
        }

        if (application.IamUser is { } iamUser)
        {
            var description = new AppDescription(parsed.Layout());
            var report = await description.AskKmsAsync(new(iamUser.Id) { ListsKeys = true }, cancel);
            credentials.AddRange([
                .. description.ListIamCredentials(iamUser, applications.ReadRecords()!),
                .. AppDescription.ListKmipCredentials(report.Clients),
            ]);
            kmsKeys = report.Keys;
        }

        Print(parsed, application, [.. credentials.Select(RowOf)], [.. hsmKeys.Select(RowOf)], [.. kmsKeys.Select(RowOf)]);
        if (credentials.Exists(credential => credential.Kind == Credential.FormerPassword))
        {
            Screen.Note("The HSMs record only the last login, and not which of the two passwords it has used.");
        }

        if (applications.FindRevocation(application.Name) is { IsInForce: true } revocation)
        {
            var state = revocation.Stage == RevocationMark.Finished ? "ended all credentials of that time" : "did not finish, so repeat it";
            Screen.Note($"At {revocation.Time:u}, `app revoke` {state}. `app rotate` creates new credentials.");
        }
    }

    internal static void Print(ParseResult parsed, Application application, Cell[][] credentials, Cell[][] hsmKeys, Cell[][] kmsKeys)
    {
        if (parsed.WantsJson())
        {
            var document = new JsonObject
            {
                ["application"] = application.Name,
                ["credentials"] = Results.ToJson(CredentialHeadings, credentials),
                ["hsm_keys"] = Results.ToJson(HsmHeadings, hsmKeys),
                ["kms_keys"] = Results.ToJson(KmsHeadings, kmsKeys),
            };
            Results.Print(document);
            return;
        }

        PrintTable(CredentialHeadings, credentials, $"{application.Name} has no credential.");
        if (application.CryptoUser is not null)
        {
            Screen.Line("");
            PrintTable(HsmHeadings, hsmKeys, "It can use no secret or private key in the HSMs.");
        }

        if (application.IamUser is not null)
        {
            Screen.Line("");
            PrintTable(KmsHeadings, kmsKeys, "It can use no KMS key.");
            Screen.Note("The list lacks the keys of the roles that it can assume.");
        }
    }

    private static void PrintTable(string[] headings, Cell[][] rows, string textIfEmpty)
    {
        if (rows is [])
        {
            Screen.Line(textIfEmpty);
            return;
        }

        Screen.Table(headings, rows);
    }

    internal static Cell[] RowOf(Application application) =>
        [
            application.Name,
            Cell.Flag(application.CryptoUser is not null),
            Cell.Flag(application.IamUser is not null),
            Cell.Number((ulong)(application.IamUser?.Keys.Length ?? 0)),
        ];

    internal static Cell[] RowOf(Credential credential) =>
        [
            credential.Kind,
            credential.Name,
            new(credential.State, credential.State == "active" ? Tone.Good : Tone.Waiting),
            credential.LastUsed is { } used ? Cell.Time(used) : "",
            credential.Ends is { } end ? Cell.Time(end) : "",
        ];

    internal static Cell[] RowOf(WireUserKey key) => [$"0x{key.Key:x16}", Encoding.UTF8.GetString(key.Label.Span), key.Owner, Cell.Number(key.OtherUsers)];

    // Whole ARNs (arn:aws:kms:REGION:ACCOUNT:key/ID) would not fit on a screen, so the table shows REGION and ID.
    internal static Cell[] RowOf(UsableKey key) =>
        [
            new($"{key.Arn.Split(':')[3]} {key.Arn.Split('/')[^1]}", Data: key.Arn),
            Cell.List(key.Aliases),
            key.State,
            Cell.List(key.Through),
            ShortenOperations(key.Operations),
            key.Conditions,
        ];

    // The table names only the first operations. The JSON has all of them.
    private static Cell ShortenOperations(string[] operations)
    {
        var all = Cell.List(operations);
        var more = operations.Length - MaxOperations;
        return more > 0 ? all with { Text = $"{string.Join(", ", operations[..MaxOperations])} and {more} more" } : all;
    }
}
