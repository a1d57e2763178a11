using System.Net.Sockets;
using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Kms.Access;
using Strongroom.Store;
using Strongroom.Store.Anchors;

namespace Strongroom.Kms.Maintenance;

/// <summary>The Unix socket through which commands repair and check this machine's KMS. The server keeps approvals in its folder until it has applied them.</summary>
public static class MaintenanceSocket
{
    private static readonly JsonSocket<MaintenanceRequest, MaintenanceReport> Calls = new(
        MaintenanceJson.Default.MaintenanceRequest,
        MaintenanceJson.Default.MaintenanceReport,
        TimeSpan.FromSeconds(30)
    );

    private static MaintenanceReport EmptyReport => new(Older: null, Damaged: null, [], IsChecking: false, [], new());

    /// <summary>Returns null if the servers do not answer. Every request can be repeated.</summary>
    public static async Task<MaintenanceReport?> AskAsync(string path, MaintenanceRequest request, CancellationToken cancel) =>
        (await Calls.AskAsync(path, request, cancel)).Answer;

    public static Task AnswerAsync(KmsServer kms, string folder, Socket connection, CancellationToken stop) =>
        Calls.AnswerAsync(
            connection,
            (request, cancel) =>
                request is { User: null, FindAliases: null } ? Task.Run(() => Answer(kms, folder, request), cancel) : AnswerAsync(kms, request, cancel),
            stop
        );

    private static async Task<MaintenanceReport> AnswerAsync(KmsServer kms, MaintenanceRequest request, CancellationToken cancel)
    {
        if (kms is not { Users: { } users, Records: { } records })
        {
            return EmptyReport with { Failure = kms.Status.Text };
        }

        try
        {
            var identities = new IdentityStore(records);
            if (request.User is not { } user)
            {
                return EmptyReport with { Aliases = await users.FindAliasesAsync(identities.Read().Record.Accounts[0], request.FindAliases!) };
            }

            var calls = new UserCalls(identities, kms, TimeProvider.System);
            await calls.FollowAsync(cancel);
            return EmptyReport with { User = await users.AnswerAsync(user, calls, cancel) };
        }
        catch (Exception failed) when (failed is AwsException or IdentityException or StoreException)
        {
            return EmptyReport with { Failure = failed.Message };
        }
    }

    private static MaintenanceReport Answer(KmsServer kms, string folder, MaintenanceRequest request)
    {
        var older = new OlderRecords(folder);
        var damaged = new DamagedRecords(folder);
        var check = new KeyCheck(folder);
        var setAside = new SetAsideRecords(folder, kms.Records);
        var fork = new ForkFiles(Path.Combine(folder, "records"));
        try
        {
            if (request.Check)
            {
                if (older.IsUndecided)
                {
                    kms.Restart();
                }
                else
                {
                    older.Forget();
                }

                check.Ask();
            }

            if (request.AcceptOlder is { } olderApproval && older.Found is not null)
            {
                older.Approve(olderApproval);
            }

            if (request.AcceptDamage is { } damageApproval && damaged.Found is not null)
            {
                damaged.Approve(damageApproval);
            }

            if (request.Forget is { } paths)
            {
                setAside.Forget(paths);
            }

            var withoutQueries = request with { CountKeysAfter = null, ChecksPolicies = false, FindKey = null };
            var hasActions = withoutQueries != new MaintenanceRequest();
            if (hasActions)
            {
                kms.Wake();
            }

            // The KMS writes a check's result before it deletes the request file. So read that file before the result.
            var damage = damaged.Found;
            var isChecking = older.IsUndecided || check.IsRequested;
            var checkedState = request.ChecksPolicies ? kms.State : null;
            return new MaintenanceReport(older.Found?.Encode(), damage, setAside.Read(), isChecking, [.. check.Unusable], kms.Rotation)
            {
                NewKeys = request.CountKeysAfter is { } sequence ? kms.CountKeysAfter(sequence) : 0,
                LastChange = kms.State?.LastChange.Sequence,
                Sequence = kms.Sequence,
                AcceptsLongStatements = true,
                IsKeyMissing = request.FindKey is { } name && kms.State?.HasKeyInAnyAccount(name) == false,
                MissingHeads = Array.ConvertAll(fork.Missing, head => head.ToString()),
                AbandonedHead = fork.Abandoned?.ToString(),
                SeededKeys = checkedState?.Keys.Where(key => key.Record.IsSeeded).Select(key => key.Arn).Order(StringComparer.Ordinal).Take(100).ToArray(),
                IdleStatements = checkedState is null ? null : KeyPolicies.FindIneffective(checkedState),
                OutdatedPolicies = checkedState is null ? null : KeyPolicies.FindOutdated(checkedState),
            };
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or IdentityException)
        {
            return EmptyReport with { Failure = failed.Message };
        }
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(MaintenanceRequest))]
[JsonSerializable(typeof(MaintenanceReport))]
[JsonSerializable(typeof(SetAsideRecords.Entry))]
internal sealed partial class MaintenanceJson : JsonSerializerContext;
