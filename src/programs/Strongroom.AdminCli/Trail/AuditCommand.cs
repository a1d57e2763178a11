using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.Audit;
using Strongroom.Audit.Exports;
using Strongroom.AuditClient;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Deployment.Servers.Trail.Reading;

namespace Strongroom.AdminCli.Trail;

/// <summary><c>strongroom audit list</c> searches the audit logs, also in the places that a client can't read.</summary>
internal static class AuditCommand
{
    private const string Example = "strongroom audit list --operation sign --hsm-key web --since 365d";

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(12);

    private static readonly Option<string?> User = new("--hsm-user") { Description = "the user who acted, or who was affected", HelpName = "USER" };
    private static readonly Option<string?> Key = new("--hsm-key") { Description = "label or reference (0x…) of a key", HelpName = "KEY" };
    private static readonly Option<string?> Operation = new("--operation") { Description = "such as Sign, Login or GenerateKeyPair", HelpName = "NAME" };
    private static readonly Option<string?> Result = new("--result") { Description = "ok, or a return code such as CKR_PIN_INCORRECT", HelpName = "CKR" };
    private static readonly Option<bool> Failures = new("--failures") { Description = "only refused operations" };
    private static readonly Option<string?> Since = new("--since")
    {
        Description = "events from this time on: 2026-11-24T09:00:00Z, or an age such as 7d",
        HelpName = "TIME",
    };
    private static readonly Option<string?> Until = new("--until") { Description = TypedTime.EndHelp, HelpName = "TIME" };

    public static Command Create() =>
        ExampleHelp.Group(
            "audit",
            "Search the HSMs' audit logs, and send them to other servers.",
            Example,
            Jobs.AddReceiverCommand.Create(),
            CommandLineOptions.Command(
                "list",
                "Print all matching events, oldest first, also from removed HSMs and the backup repository.",
                Example,
                ListAsync,
                [User, Key, Operation, Result, Failures, Since, Until, CommandLineOptions.JsonLines, .. Actor.Options]
            )
        );

    private static async Task ListAsync(ParseResult parsed, CancellationToken cancel)
    {
        var filter = ParseFilter(parsed);
        var isJson = parsed.GetValue(CommandLineOptions.JsonLines);
        var cluster = parsed.FindCluster().Cluster;
        await using var admin = await Actor.LoginAdminAsync(parsed, cancel);
        await using var reader = await AuditReader.OpenAsync(admin, await ArchivedAuditLogs.ListAsync(parsed.Layout(), cluster, cancel), AnswerWithin, cancel);
        if (parsed.GetValue(Key) is { } key)
        {
            var isReference = FilterText.TryParseNumber(key, out var handle);
            var keys = isReference ? [handle] : await FindKeysAsync(admin, reader, key, filter.From, isJson, cancel);
            filter = filter with { Keys = keys };
        }

        Action<AuditEntry> print = isJson ? entry => Screen.Json(JsonLines.ToText(entry)) : entry => Screen.Line(Describe(entry));
        await foreach (var entry in reader.ReadAsync(filter, firstOf: null, cancel))
        {
            print(entry);
        }

        Answer.Lacks(reader.Gaps, isJson);
    }

    private static EntryFilter ParseFilter(ParseResult parsed)
    {
        try
        {
            var user = parsed.GetValue(User);
            var operation = parsed.GetValue(Operation);
            var result = parsed.GetValue(Result);
            var filter = FilterText.Parse(user, operation, result, parsed.GetValue(Since), parsed.GetValue(Until));
            return filter with { Failures = parsed.GetValue(Failures) };
        }
        catch (FormatException invalid)
        {
            throw new RefusalException($"{invalid.Message}.");
        }
    }

    private static async Task<HashSet<ulong>> FindKeysAsync(
        HsmClient admin,
        AuditReader reader,
        string label,
        DateTimeOffset? since,
        bool isJson,
        CancellationToken cancel
    )
    {
        var handles = await ClusterKeyList.FindByLabelAsync(admin, label, cancel);
        handles.UnionWith(await reader.FindFormerKeysAsync(label, since, cancel));
        if (handles.Count == 0)
        {
            throw new RefusalException($"--hsm-key: no key has the label {label}, or had it in this period.", FilterText.UnknownLabelStep);
        }

        var note = FilterText.DescribeLabel(handles);
        Screen.Warning(isJson ? new JsonObject { ["note"] = note }.ToJsonString() : note);
        return handles;
    }

    // Formats an event as a line with fixed widths, because a table would need all events in memory.
    private static string Describe(AuditEntry entry)
    {
        var logged = entry.Event;
        var user = entry.Subject.User is "" ? "-" : entry.Subject.User;
        var target = logged.Key is { } key ? ClusterKeyList.Reference(key) : logged.Target?.Name ?? "-";
        return $"{logged.Time:u}  {entry.Log.Hsm}  {user, -12}  {logged.Operation, -16}  {target, -18}  {StandardNames.OfResult(logged.Result)}  {logged.Detail}".TrimEnd();
    }
}
