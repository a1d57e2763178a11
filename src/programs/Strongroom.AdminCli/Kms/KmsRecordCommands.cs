using System.CommandLine;
using System.Text.Json.Nodes;
using Strongroom.AdminCli.Clusters;
using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Kms;
using Strongroom.Deployment.Reporting;
using Strongroom.Deployment.Supervision;
using Strongroom.Files;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sqlite;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Kms;

/// <summary>
/// <c>strongroom kms set-aside</c> lets the KMS continue without its damaged records. <c>restore-records</c> restores these records from a backup.
/// </summary>
internal static class KmsRecordCommands
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(60);
    private static readonly Option<string> From = new("--from")
    {
        Description = "folder into which `strongroom restore --dir` has restored a backup with these records",
        HelpName = "DIR",
        Required = true,
    };

    public static IEnumerable<Command> Create() =>
        [
            CommandLineOptions.Command(
                "set-aside",
                "Set damaged KMS records aside, so that the KMS serves again. Needs the cluster's quorum of admins.",
                "strongroom kms set-aside --as admin",
                SetAsideAsync,
                [CommandLineOptions.Directory, .. AdminWordsInput.Options]
            ),
            CommandLineOptions.Command(
                "restore-records",
                "Restore the records that were set aside from a backup. Needs the cluster's quorum of admins.",
                "strongroom kms restore-records --from /srv/rescue --as admin",
                RestoreAsync,
                [CommandLineOptions.Directory, From, .. AdminWordsInput.Options]
            ),
        ];

    private static async Task<int> SetAsideAsync(ParseResult parsed, CancellationToken cancel)
    {
        var layout = parsed.Layout();
        var (made, records) = Find(layout);
        if (records.Found is not { } damaged)
        {
            Screen.Line("The KMS has found no damaged records.");
            return 0;
        }

        Screen.Line("These records of the KMS are damaged. The keys and other resources in them are unavailable until you restore them from a backup:");
        foreach (var path in Store.Anchors.Acceptance.OfDamage(damaged).DamagedPaths)
        {
            Screen.Line($"  {path}");
        }

        Screen.Line("It can't be verified that all other records are up to date.");
        records.Approve((await ApproveAsync(parsed, made, DamagedRecords.StatementOf(damaged), "to go on without them", cancel)).Span);
        await new SupervisorControl(layout).StartAsync(cancel);
        for (var poll = new PollTimer(Within); records.Found == damaged; )
        {
            if (poll.IsOver)
            {
                throw new RefusalException("The admins have approved it, but the KMS does not serve yet.", OwnCommand.In(layout, "status"));
            }

            await poll.PauseAsync(cancel);
        }

        if (records.Found is not null)
        {
            throw new RefusalException("The KMS has found other damaged records meanwhile.", CalledCommand.Again(parsed));
        }

        Screen.Done("the KMS serves without them");
        Screen.Line("To restore them, first restore a backup into a folder of its own, for example /srv/rescue:");
        Screen.Command(OwnCommand.In(layout, "kms restore-records", "--from", "/srv/rescue"));
        return 0;
    }

    private static async Task<int> RestoreAsync(ParseResult parsed, CancellationToken cancel)
    {
        var (made, records) = Find(parsed.Layout());
        if (records.SetAside is not { Count: > 0 } wanted)
        {
            Screen.Line("No records of the KMS were set aside.");
            return 0;
        }

        var found = await ReadAsync(new Layout(Path.GetFullPath(parsed.GetValue(From)!)), wanted, cancel);
        foreach (var missing in wanted.Except(found.Select(record => record.Path)))
        {
            Screen.Warning($"{missing} is not in this backup.");
        }

        if (found.Count == 0)
        {
            throw new RefusalException($"{parsed.GetValue(From)} has none of the records that were set aside.", "Restore an older backup, and try again.");
        }

        var request = new JsonObject
        {
            ["Records"] = new JsonArray([
                .. found.Select(record => new JsonObject { ["Path"] = record.Path, ["Content"] = Convert.ToBase64String(record.Value.Span) }),
            ]),
        };
        var statement = (await KmsPartnerCommands.AskAsync("RestoreRecords", (JsonObject)request.DeepClone(), cancel))["Statement"]!;
        Screen.Line($"To approve: {statement.GetValue<string>()}.");
        var approval = await ApproveAsync(parsed, made, statement.GetValue<string>(), "to restore them", cancel);
        request["Approval"] = Convert.ToBase64String(approval.Span);
        await KmsPartnerCommands.AskAsync("RestoreRecords", request, cancel);
        records.Restored([.. found.Select(record => record.Path)]);
        Screen.Done($"restored {found.Count} of {wanted.Count} records");
        return 0;
    }

    private static async Task<ReadOnlyMemory<byte>> ApproveAsync(ParseResult parsed, KmsRecord made, string statement, string purpose, CancellationToken cancel)
    {
        var words = new List<WireAdminWord>();
        try
        {
            AdminWordsInput.Read(parsed, words, purpose);
            var clusters = new ClusterControl(parsed.Layout());
            return await clusters.ApproveRepairAsync(clusters.Find(made.Cluster), statement, [.. words], cancel);
        }
        finally
        {
            AdminWordsInput.Wipe(words);
        }
    }

    private static (KmsRecord Made, DamagedRecords Records) Find(Layout layout)
    {
        var files = new KmsFiles(layout);
        return (
            files.Read() ?? throw new RefusalException($"{layout.Root} has no KMS.", OwnCommand.In(layout, "kms create")),
            new DamagedRecords(files.Folder)
        );
    }

    // The records stay encrypted, because only the KMS can decrypt them.
    private static async Task<List<StoredRecord>> ReadAsync(Layout rescue, IReadOnlyList<string> paths, CancellationToken cancel)
    {
        var database = Path.Combine(new KmsFiles(rescue).Folder, "records", "kms.db");
        if (!File.Exists(database))
        {
            throw new RefusalException($"{rescue.Root} has no records of a KMS.", "Restore a backup there first, with its KMS: strongroom restore --dir");
        }

        var found = new List<StoredRecord>();
        await using var store = await SqliteStore.OpenAsync(database, new SqliteStoreOptions(), cancel);
        foreach (var path in paths)
        {
            found.AddRange(((await store.ReadAsync(new(path, Limit: 1), cancel)).Records ?? []).Where(record => record.Path == path));
        }

        return found;
    }
}
