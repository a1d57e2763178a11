using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Text.Json;
using System.Text.Json.Nodes;
using Strongroom.Deployment.Servers.XksServing;

namespace Strongroom.AdminCli.Terminal;

/// <summary>
/// Adds <c>NOUN show NAME</c> beside <c>NOUN list</c>. It runs the list's code, and prints all members of the entries
/// with that name. So both commands need the same rights, and can't disagree.
/// </summary>
internal static class ShowCommands
{
    private static readonly Noun[] Nouns =
    [
        new("admin", "admin", "NAME", "name", "alice"),
        new("audit receiver", "receiver", "NAME", "receiver", "siem"),
        new("backup", "backup", "BACKUP", "backup", "backup-abcdefghijk"),
        new("cluster", "cluster", "CLUSTER", "cluster", "cluster-abcdefghijk"),
        new("host", "host", "ADDRESS", "address", "10.0.0.12"),
        new("hsm", "HSM", "HSM", "hsm", "hsm-abcdefghijk"),
        new("iam access-key", "access key", "ID", "access_key_id", "AKIA…"),
        new("iam group", "group", "GROUP", "group", "developers") { Matches = MatchesIamName },
        new("iam oidc-provider", "provider", "ISSUER", "provider", "https://issuer.example") { Matches = MatchesProvider },
        new("iam policy", "policy", "NAME", "name", "keys"),
        new("iam role", "role", "NAME", "role", "backup") { Matches = MatchesIamName },
        new("iam user", "IAM user", "NAME", "user", "alice") { Matches = MatchesIamName },
        new("job", "open job", "JOB", "job", "shares"),
        new("kmip client", "client", "NAME", "name", "db1"),
        new("kmip object", "object", "ID", "id", "ID"),
        new("kmip scope", "scope", "SCOPE", "name", "mysql"),
        new("kms partner", "partner", "NAME", "deployment", "paris"),
        new("kms server", "KMS server", "NAME", "server", "kms-0123abcd"),
        new("machine", "machine", "MACHINE", "machine", "b"),
        new("setting", "setting", "NAME", "setting", "approve-rights") { EntriesOf = SettingsOf },
        new("user", "user", "NAME", "name", "web"),
        new("vault secret", "secret", "PATH", "secret", "mariadb/1"),
        new("vault token", "token", "NAME", "token", "db1"),
        new("xks credential", "credential", "ID", "credential", "AKIA…"),
        new("xks key-store", "key store", "PREFIX", "path", "team-a") { EntriesOf = KeyStoresOf, Matches = MatchesKeyStore },
    ];

    public static void Add(Command root)
    {
        foreach (var noun in Nouns)
        {
            var group = noun.Path.Split(' ').Aggregate(root, (parent, name) => parent.Subcommands.First(child => child.Name == name));
            var list = group.Subcommands.First(child => child.Name == "list");
            group.Subcommands.Insert(group.Subcommands.IndexOf(list) + 1, Create(noun, list));
        }
    }

    private static Command Create(Noun noun, Command list)
    {
        var name = new Argument<string>(noun.Argument) { Description = $"the {noun.Title}, as `{noun.Path} list` names it" };
        var options = list.Options.Where(option => option.Name != $"--{noun.Path}"); // The argument replaces --cluster.
        var example = $"strongroom {noun.Path} show {noun.Example}";
        return CommandLineOptions.Command("show", $"Show one {noun.Title}.", example, ShowAsync, [name, .. options]);

        Task<int> ShowAsync(ParseResult parsed, CancellationToken cancel) => RunAsync(parsed, noun, list, parsed.GetValue(name)!, cancel);
    }

    // Runs `list`, and prints its entries with this name. There can be several, for example in two accounts.
    private static async Task<int> RunAsync(ParseResult parsed, Noun noun, Command list, string name, CancellationToken cancel)
    {
        JsonObject[] entries = [];
        var code = 0;
        try
        {
            await Results.RedirectAsync(KeepMatches, RunListAsync);
        }
        catch (RefusalException) when (entries is not [])
        {
            // KeepMatches has found the entry, so `list` failed for another one, such as an unreadable backup.
        }

        if (entries is [] && code == Completeness.IncompleteExitCode)
        {
            throw new RefusalException("This machine can't tell whether the entry exists.");
        }

        if (entries is [])
        {
            var given = parsed.CommandResult.Children.OfType<OptionResult>().Where(result => result.Option != CommandLineOptions.Directory);
            var listCommand = OwnCommand.In(parsed.Layout(), $"{noun.Path} list", [.. given.SelectMany(CalledCommand.WordsOf)]);
            throw new RefusalException($"There is no {noun.Title} {name}.", listCommand);
        }

        Print(parsed, entries);
        return code;

        async Task RunListAsync() => code = await ((AsynchronousCommandLineAction)list.Action!).InvokeAsync(parsed, cancel);
        void KeepMatches(JsonNode document) => entries = [.. noun.EntriesOf(document).Where(HasName)];
        bool HasName(JsonObject entry) => noun.Matches($"{entry[noun.Member]}", name) || (string?)entry["arn"] == name;
    }

    private static void Print(ParseResult parsed, JsonObject[] entries)
    {
        if (parsed.WantsJson())
        {
            Results.Print(new JsonArray([.. entries.Select(entry => entry.DeepClone())]));
            return;
        }

        Screen.Lines(string.Join("\n\n", entries.Select(Describe)));
    }

    // Formats an entry in two columns: each member's name, and the lines of its value.
    private static string Describe(JsonObject entry)
    {
        var width = entry.Max(member => member.Key.Length) + 2;
        var lines =
            from member in entry
            from line in LinesOf(member.Value).DefaultIfEmpty("").Index()
            let heading = line.Index == 0 ? member.Key.Replace('_', ' ') : ""
            select (heading.PadRight(width) + line.Item).TrimEnd();
        return string.Join('\n', lines);
    }

    private static IEnumerable<string> LinesOf(JsonNode? value) =>
        value?.GetValueKind() switch
        {
            null => [],
            JsonValueKind.True => ["yes"],
            JsonValueKind.False => ["no"],
            JsonValueKind.Array => value.AsArray().SelectMany(LinesOf),
            JsonValueKind.Object => [string.Join("  ", value.AsObject().SelectMany(member => LinesOf(member.Value)))],
            _ => $"{value}".TrimEnd().ReplaceLineEndings("\n").Split('\n'),
        };

    private static IEnumerable<JsonObject> SettingsOf(JsonNode document) =>
        document.AsObject().Select(setting => new JsonObject { ["setting"] = setting.Key, ["value"] = $"{setting.Value}" });

    private static IEnumerable<JsonObject> KeyStoresOf(JsonNode document) => document["stores"]!.AsArray().OfType<JsonObject>();

    private static bool MatchesIamName(string listed, string typed) => listed.Equals(typed, StringComparison.OrdinalIgnoreCase);

    private static bool MatchesProvider(string arn, string issuer) =>
        arn == issuer || arn.EndsWith($":oidc-provider/{issuer.Replace("https://", "", StringComparison.Ordinal)}", StringComparison.Ordinal);

    // The user may name an XKS key store by its whole URI path, or only by the path's prefix.
    private static bool MatchesKeyStore(string path, string typed) => path == typed || path == $"/{typed}{XksStores.PathOf(prefix: "")}";

    /// <param name="Member">The member of a listed entry that has its name.</param>
    private sealed record Noun(string Path, string Title, string Argument, string Member, string Example)
    {
        /// <summary>Finds the entries in the document that <c>list --json</c> prints.</summary>
        public Func<JsonNode, IEnumerable<JsonObject>> EntriesOf { get; init; } = document => document.AsArray().OfType<JsonObject>();

        /// <summary>Whether a listed name, the first parameter, is the one that the user has typed.</summary>
        public Func<string, string, bool> Matches { get; init; } = (listed, typed) => listed == typed;
    }
}
