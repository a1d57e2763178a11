using System.Text.Json.Nodes;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Procedures;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Kms.Records;
using Strongroom.Store;
using Strongroom.Store.Sqlite;

namespace Strongroom.Deployment.Servers.Kms;

/// <summary>Repairs of the KMS that need the approval of its cluster's admins.</summary>
/// <param name="approve">Returns the admins' approval of a statement.</param>
/// <param name="callKms">Calls an operation of the KMS with the caller's credentials.</param>
public sealed class KmsRepair(
    Layout layout,
    Func<KmsRecord, string, Task<ReadOnlyMemory<byte>>> approve,
    Func<string, JsonObject, CancellationToken, Task<JsonObject>> callKms,
    IProgress<ProgressReport> progress,
    TimeProvider time
)
{
    private static readonly TimeSpan ServesWithin = TimeSpan.FromSeconds(60);
    private readonly KmsFiles _files = new(layout);
    private readonly KmsMaintenance _kms = new(layout, time);

    /// <summary>Whether a KMIP object is restored even if other objects have taken its names.</summary>
    public bool WithoutTakenNames { get; init; }

    /// <summary>Lets the KMS continue without its damaged records.</summary>
    /// <param name="again">The command that repeats this, for messages.</param>
    public async Task SetAsideAsync(string again, CancellationToken cancel)
    {
        var kmsRecord = _files.Require();
        var report = await _kms.ReadAsync(cancel);
        if (report.Damaged is not { } damaged)
        {
            progress.Line("The KMS has found no damaged records.");
            return;
        }

        progress.Line("These records of the KMS are damaged. The keys and other resources in them are unavailable until you restore them from a backup:");
        foreach (var path in Store.Anchors.Acceptance.OfDamage(damaged).DamagedPaths)
        {
            progress.Line($"  {path}");
        }

        progress.Line("It can't be verified that all other records are up to date.");
        var statement = DamagedRecords.StatementOf(damaged);
        var approval = await approve(kmsRecord, statement);
        await _kms.AskAsync(new() { AcceptDamage = approval.ToArray() }, cancel);
        var poll = new PollTimer(ServesWithin, time);
        report = await poll.ReadUntilAsync(() => _kms.ReadAsync(cancel), next => next.Damaged != damaged, cancel);
        if (report.Damaged == damaged)
        {
            throw new RefusalException("The admins have approved it, but the KMS does not serve yet.", OwnCommand.In(layout, "status"));
        }

        if (report.Damaged is not null)
        {
            throw new RefusalException("The KMS has found other damaged records meanwhile.", again);
        }

        var deploymentPaths = DamagedRecords.OfDeployment(damaged).ToArray();
        var current = deploymentPaths is [] ? RecordSet.Empty : new EndpointFiles(layout).Records.ReadNewest();
        var lost = Array.FindAll(deploymentPaths, path => current.ContentOf(path) is null);
        if (lost is not [])
        {
            throw new RefusalException(
                $"The KMS serves without {string.Join(", ", lost)}, because no running server had a current copy. "
                    + "Start the other KMS servers before you change users, roles or tokens. If there are none, create these again, or restore a backup."
            );
        }

        if (report.SetAside is [])
        {
            progress.Done("the KMS serves, and has these records from a machine's copy");
            return;
        }

        progress.Done("the KMS serves without them");
        if (report.SetAside.Any(IsKmipObject))
        {
            progress.Warning(
                "Until the KMIP objects are restored or given up, the clients of their scopes can't search for keys or use new names. Known names and identifiers work."
            );
        }

        progress.Line("To restore them, first restore a backup into a folder of its own, for example /srv/rescue:");
        progress.Command(OwnCommand.In(layout, "kms record restore", "--from-dir", "/srv/rescue"));
    }

    /// <summary>Replaces the KMS records that were set aside with their copies from a backup.</summary>
    /// <param name="folder">A folder into which the backup was restored.</param>
    public async Task RestoreAsync(string folder, CancellationToken cancel)
    {
        var kmsRecord = _files.Require();
        var setAside = (await _kms.ReadAsync(cancel)).SetAside;

        // The KMS refuses to restore KMIP clients, because an old record could bring back a revoked certificate.
        string[] clients = [.. setAside.Where(path => path.StartsWith("kmip-clients/", StringComparison.Ordinal))];
        foreach (var client in clients)
        {
            progress.Warning(
                $"{client} is not restored. Create the client again with `strongroom kmip client create` and its old scope. Its objects are kept."
            );
            setAside = (await _kms.AskAsync(new() { Forget = [client] }, cancel)).SetAside;
        }

        if (setAside is null or [])
        {
            progress.Line($"No {(clients is [] ? "" : "other ")}records of the KMS were set aside.");
            return;
        }

        var found = await ReadFromBackupAsync(folder, setAside, cancel);
        foreach (var missing in setAside.Except(found.Select(record => record.Path)))
        {
            progress.Warning($"{missing} is not in this backup.");
        }

        if (found.Count == 0)
        {
            throw new RefusalException($"{folder} has none of the records that were set aside.", "Restore an older backup, and try again.");
        }

        await PutBackAsync(kmsRecord, found, cancel);
        progress.Done($"restored {found.Count} of {setAside.Length} records");
    }

    /// <summary>Restores one KMIP object that no longer exists.</summary>
    /// <param name="folder">A folder into which a backup was restored.</param>
    public async Task RestoreObjectAsync(string folder, string id, CancellationToken cancel)
    {
        var found = await ReadFromBackupAsync(folder, [$"kmip-objects/{id}"], cancel);
        if (found is [])
        {
            throw new RefusalException($"{folder} has no KMIP object {id}.", "Restore another backup, and try again.");
        }

        await PutBackAsync(_files.Require(), found, cancel);
        progress.Done($"the KMS has the object {id}");
    }

    internal static bool IsKmipObject(string path) => path.StartsWith("kmip-objects/", StringComparison.Ordinal);

    private async Task PutBackAsync(KmsRecord kmsRecord, List<StoredRecord> records, CancellationToken cancel)
    {
        // By default, restore KMIP objects only if no other one stays set aside.
        // Re-key moves a name to a new object, but the old record still has it.
        string[] paths = [.. records.Select(record => record.Path)];
        var checksNames = !WithoutTakenNames && paths.Any(IsKmipObject);
        if (checksNames && (await _kms.ReadAsync(cancel)).SetAside.Except(paths).FirstOrDefault(IsKmipObject) is { } other)
        {
            throw new RefusalException(
                $"{other} would stay set aside. If it has taken the name of a restored object, clients would get the wrong key for that name.",
                "Restore both from a backup that has them. If there is none, add --without-taken-names, and check the names afterwards."
            );
        }

        var request = new JsonObject
        {
            [nameof(WithoutTakenNames)] = WithoutTakenNames,
            ["Records"] = new JsonArray([
                .. records.Select(record => new JsonObject { ["Path"] = record.Path, ["Content"] = Convert.ToBase64String(record.Value.Span) }),
            ]),
        };
        // Without an approval, the call only returns the statement that admins must approve.
        var statement = (await callKms("RestoreRecords", (JsonObject)request.DeepClone(), cancel))["Statement"]!;
        progress.Line($"To approve: {statement.GetValue<string>()}.");
        var approval = await approve(kmsRecord, statement.GetValue<string>());
        request["Approval"] = Convert.ToBase64String(approval.Span);
        foreach (var warning in (await callKms("RestoreRecords", request, cancel))["Warnings"]?.AsArray() ?? [])
        {
            progress.Warning(Printable.Text($"{warning}"));
        }

        await _kms.AskAsync(new() { Forget = paths }, cancel);
    }

    /// <summary>Removes a record from the list of those that were set aside. The HSMs can then destroy the domain keys that it needs.</summary>
    public async Task GiveUpAsync(string path, CancellationToken cancel)
    {
        var kmsRecord = _files.Require();
        var setAside = (await _kms.ReadAsync(cancel)).SetAside;
        if (!setAside.Contains(path))
        {
            var choices = setAside is [] ? "No record is." : $"These records are: {string.Join(", ", setAside)}";
            throw new RefusalException($"{path} is not set aside. {choices}");
        }

        await approve(kmsRecord, $"give up the KMS record {path}");
        await _kms.AskAsync(new() { Forget = [path] }, cancel);
        progress.Done($"{path} is given up");
    }

    /// <summary>Replaces a key's policy. Without a file, the new policy leaves the decision to the IAM policies of the key's account.</summary>
    public async Task ReplacePolicyAsync(string key, string? policyFile, CancellationToken cancel)
    {
        var kmsRecord = _files.Require();
        var request = new JsonObject { ["KeyId"] = key };
        if (policyFile is not null)
        {
            request["Policy"] = await ServerInputs.ReadKeyPolicyAsync(policyFile, cancel);
        }

        // Without an approval, the call only returns the policy and the statement that admins must sign.
        var proposal = await callKms("ReplaceKeyPolicy", (JsonObject)request.DeepClone(), cancel);
        progress.Line($"The new policy of {proposal["KeyId"]}:");
        progress.Line(proposal["Policy"]!.GetValue<string>());
        progress.Line();
        var approval = await approve(kmsRecord, proposal["Statement"]!.GetValue<string>());
        request["Approval"] = Convert.ToBase64String(approval.Span);
        await callKms("ReplaceKeyPolicy", request, cancel);
        progress.Done($"{proposal["KeyId"]} has this policy");
    }

    // The records stay encrypted, because only the KMS can decrypt them.
    private static async Task<List<StoredRecord>> ReadFromBackupAsync(string folder, string[] paths, CancellationToken cancel)
    {
        var rescue = new Layout(Path.GetFullPath(folder));
        var files = new KmsFiles(rescue);
        if (!files.HasStore)
        {
            throw new RefusalException($"{rescue.Root} has no records of a KMS.", "Restore a backup there first, with its KMS: strongroom restore --dir");
        }

        var found = new List<StoredRecord>();
        await using var store = await SqliteStore.OpenAsync(files.Store, new SqliteStoreOptions(), cancel);
        foreach (var path in paths)
        {
            var page = await store.ReadAsync(new(path, Limit: 1), cancel);
            found.AddRange((page.Records ?? []).Where(record => record.Path == path));
        }

        return found;
    }
}
