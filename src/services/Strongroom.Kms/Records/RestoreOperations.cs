using System.Security.Cryptography;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Kmip;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Kms.Records;

/// <summary>RestoreRecords (not in AWS): replaces damaged, set-aside records with sealed ones from a backup.</summary>
/// <remarks>The cluster's admins must approve them. The HSMs refuse a key if they know of its deletion.</remarks>
internal sealed class RestoreOperations(RecordStore kmsStore, KeyFleet fleet, ObjectEncryption encryption, TimeProvider time)
{
    /// <summary>Restores missing records. Without an approval, nothing changes, and the answer contains the statement that admins must approve.</summary>
    public async Task<JsonObject> RestoreAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:RestoreRecords", "*");
        var sealedRecords = ((JsonArray)call.Input["Records"]!)
            .Select(record => record!.AsObject())
            .Select(record => (Path: record.Text("Path"), Sealed: record.Blob("Content")!))
            .ToArray();
        var mayLoseNames = call.Input.Flag("WithoutTakenNames");
        var statement = DamagedRecords.StatementOf(
            mayLoseNames ? "restore, without names that other objects have taken, the KMS records" : "restore the KMS records",
            string.Join('\n', sealedRecords.Select(record => $"{record.Path} {Convert.ToHexStringLower(SHA256.HashData(record.Sealed))}"))
        );
        var answer = new JsonObject { ["Statement"] = statement };
        if (call.Input.Blob("Approval") is not { } approval)
        {
            return answer;
        }

        kmsStore.RequireApproval(statement, approval);
        var records = new List<object>();
        foreach (var (path, content) in sealedRecords)
        {
            records.Add(await PrepareAsync(call, OpenRecord(path, content), cancel));
        }

        var objects = records.OfType<KmipObject>().ToArray();
        var lockName = objects.FirstOrDefault()?.Scope.Arn ?? ""; // Without KMIP objects, any lock will do.
        var warnings = await kmsStore.ChangeUnderLockAsync(lockName, PutAll, cancel);
        answer["Warnings"] = Members.TextArray(warnings.OfType<string>());
        return answer;

        string?[] PutAll(ChangeSet changes)
        {
            PutOtherRecords(changes, sealedRecords, records);
            return Array.ConvertAll(objects, stored => PutObject(changes, stored, records, mayLoseNames));
        }
    }

    private object OpenRecord(string path, byte[] content)
    {
        try
        {
            return RecordJson.Read(path, kmsStore.Open(path, content));
        }
        catch (Exception broken) when (broken is StoreException or FormatException)
        {
            throw KmsErrors.Invalid($"{path} is not a record of this KMS: {broken.Message}");
        }
    }

    private async Task<object> PrepareAsync(AwsCall call, object record, CancellationToken cancel) =>
        record switch
        {
            KeyRecord key => await RenewAsync(key, cancel),
            KmipObject stored => await PrepareObjectAsync(call, stored, cancel),
            _ => record,
        };

    private async Task<KmipObject> PrepareObjectAsync(AwsCall call, KmipObject stored, CancellationToken cancel)
    {
        // Another scope may have taken this id meanwhile. The restored object then gets a substitute record id.
        await kmsStore.ReadNewestAsync();
        if (kmsStore.State.Kmip.Object(stored.Id) is { } other && other.Scope != stored.Scope)
        {
            stored = await encryption.SubstituteAsync(call, stored, cancel);
        }

        return stored.Deletion is null ? stored : stored with { Deletion = time.GetUtcNow() + KmipObject.WaitingPeriod };
    }

    // Seals the key's material with the newest domain key. This also shows whether the HSMs can and may open it.
    private async Task<KeyRecord> RenewAsync(KeyRecord key, CancellationToken cancel)
    {
        if (key.Origin == KeyRecord.InCluster || !Array.Exists(key.Materials, material => material.HasToken))
        {
            return key;
        }

        // Only the materials that are present have a token to renew.
        Material[] materials = [.. key.Materials];
        int[] tokenPositions = [.. Enumerable.Range(0, materials.Length).Where(position => materials[position].HasToken)];
        var renewed = await fleet.RenewAsync([.. tokenPositions.Select(position => new WireKeyToken(key.Id, materials[position].Token))], cancel);
        foreach (var (answerIndex, position) in tokenPositions.Index())
        {
            var answer = renewed[answerIndex];
            if (answer.Token.IsEmpty)
            {
                throw new AwsException("KMSInvalidStateException", $"{key.Arn} can't be restored: {answer.Cause}.");
            }

            materials[position] = materials[position] with { Token = answer.Token.ToArray() };
        }

        return key with
        {
            Materials = materials,
        };
    }

    // Restores a KMIP object, and returns a warning or null. An existing object is kept, so a restore can be repeated.
    private static string? PutObject(ChangeSet changes, KmipObject stored, List<object> records, bool mayLoseNames)
    {
        var existing = changes.KmipObject(stored.Id) ?? changes.State.Kmip.Object(stored.Scope, stored.Identifier);
        var key = new KeyName(stored.Scope.Region, stored.Key);
        string[] lostNames = [];
        if (existing is null)
        {
            var keyRecord = changes.Key(key)
                ?? records.OfType<KeyRecord>().FirstOrDefault(other => other.Name == key)
                ?? throw new AwsException("KMSInvalidStateException", $"{stored.Id} needs the KMS key {stored.Key}, which no longer exists.");
            KeyStates.Require(keyRecord, KeyNeed.NotEnding);
            lostNames = stored.Deletion is null ? changes.State.Kmip.TakenNames(stored, mayLoseNames) : [];
            changes.Put(stored.WithoutNames(lostNames));
        }
        else if ((existing.Scope, existing.Created) != (stored.Scope, stored.Created))
        {
            throw new AwsException("AlreadyExistsException", $"Another object has the identifier of {stored.Id} now.");
        }

        return FindWarning(changes, stored, existing, lostNames);
    }

    private static string? FindWarning(ChangeSet changes, KmipObject stored, KmipObject? existing, string[] lostNames)
    {
        if ((existing ?? stored).Deletion is not null)
        {
            return $"{stored.Id} is destroyed. To undo that, run: strongroom kmip object restore {stored.Id}";
        }

        if (lostNames is not [])
        {
            return $"{stored.Id} has lost these names, because other objects have them now: {string.Join(", ", lostNames)}";
        }

        if (existing is not null)
        {
            return $"{stored.Id} was not missing, and is unchanged.";
        }

        if (changes.State.Kmip.KeysOf(stored.Scope).Any(other => other != stored.Key))
        {
            return $"{stored.Id} needs the scope's earlier KMS key {stored.Key}. Enable that key, and repeat: strongroom kmip scope set";
        }

        return null;
    }

    // Restores the records that are not KMIP objects. records[i] is the opened form of sealedRecords[i].
    private static void PutOtherRecords(ChangeSet changes, (string Path, byte[] Sealed)[] sealedRecords, List<object> records)
    {
        var otherPaths = sealedRecords.Select(record => record.Path).Where(path => !MissingObjects.IsObjectPath(path));
        if (otherPaths.FirstOrDefault(changes.Has) is { } existingPath)
        {
            throw new AwsException("AlreadyExistsException", $"The record {existingPath} exists. Only missing records are restored.");
        }

        foreach (var (source, record) in sealedRecords.Zip(records).Where(pair => pair.Second is not KmipObject))
        {
            changes.Put(source.Path, record);
        }
    }
}
