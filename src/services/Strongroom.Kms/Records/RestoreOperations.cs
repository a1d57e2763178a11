using System.Security.Cryptography;
using Strongroom.Kms.HsmCalls;
using Strongroom.Kms.Kmip;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Kms.Records;

/// <summary>
/// RestoreRecords, which AWS does not have. It restores records that were damaged and set aside. The records come from a backup and
/// are still sealed. The cluster's admins must have approved them. The HSMs refuse a key if they know of its deletion.
/// </summary>
internal sealed class RestoreOperations(RecordStore kmsStore, KeyFleet fleet, ObjectEncryption encryption, TimeProvider time)
{
    /// <summary>Restores missing records. Without an approval, nothing changes, and the answer contains the statement that admins must approve.</summary>
    public async Task<JsonObject> RestoreAsync(AwsCall call, CancellationToken cancel)
    {
        call.Rights.Require("kms:RestoreRecords", "*");
        var given = ((JsonArray)call.Input["Records"]!)
            .Select(record => record!.AsObject())
            .Select(record => (Path: record.Text("Path"), Sealed: record.Blob("Content")!))
            .ToArray();
        var statement = DamagedRecords.StatementOf(
            call.Input.Flag("WithoutTakenNames") ? "restore, without names that other objects have taken, the KMS records" : "restore the KMS records",
            string.Join('\n', given.Select(record => $"{record.Path} {Convert.ToHexStringLower(SHA256.HashData(record.Sealed))}")),
            kmsStore.NeedsShortStatements()
        );
        var answer = new JsonObject { ["Statement"] = statement };
        if (call.Input.Blob("Approval") is not { } approval)
        {
            return answer;
        }

        if (!kmsStore.IsApproved(statement, approval))
        {
            throw new AwsException("AccessDeniedException", $"The cluster's admins have not approved this: {statement}.");
        }

        var records = new List<object>();
        foreach (var (path, content) in given)
        {
            var record = Read(path, content);
            records.Add(
                record switch
                {
                    KeyRecord key => await RenewAsync(key, cancel),
                    KmipObject one => await PrepareAsync(call, one, cancel),
                    _ => record,
                }
            );
        }

        var objects = records.OfType<KmipObject>().ToArray();
        var mayLoseNames = call.Input.Flag("WithoutTakenNames");
        var warnings = await kmsStore.ChangeUnderLockAsync(
            objects.FirstOrDefault()?.Scope.Arn ?? "",
            set =>
            {
                Put(set, given, records);
                return Array.ConvertAll(objects, one => Put(set, one, records, mayLoseNames));
            },
            cancel
        );
        answer["Warnings"] = Members.TextArray(warnings.OfType<string>());
        return answer;
    }

    private object Read(string path, byte[] content)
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

    private async Task<KmipObject> PrepareAsync(AwsCall call, KmipObject one, CancellationToken cancel)
    {
        // Another scope may have imported the identifier while the object was gone.
        await kmsStore.LookAsync();
        if (kmsStore.State.Kmip.Object(one.Id) is { } other && other.Scope != one.Scope)
        {
            kmsStore.RequireUpgradedServers();
            one = await encryption.SubstituteAsync(call, one, cancel);
        }

        return one.Deletion is null ? one : one with { Deletion = time.GetUtcNow() + KmipObject.WaitingPeriod };
    }

    // Like all key material, it must be sealed with the newest domain key. This step also shows whether the HSMs can open it, and whether they are allowed to.
    private async Task<KeyRecord> RenewAsync(KeyRecord key, CancellationToken cancel)
    {
        if (key.Origin == KeyRecord.InCluster || !Array.Exists(key.Materials, material => material.IsThere))
        {
            return key;
        }

        Material[] there = [.. key.Materials.Where(material => material.IsThere)];
        var renewed = await fleet.RenewAsync([.. there.Select(material => new WireKeyToken(key.Id, material.Token))], cancel);
        for (var i = 0; i < there.Length; i++)
        {
            if (renewed[i].Token.IsEmpty)
            {
                throw new AwsException("KMSInvalidStateException", $"{key.Arn} can't be restored: {renewed[i].Cause}.");
            }
        }

        return key with
        {
            Materials = Array.ConvertAll(key.Materials, material =>
            {
                var at = Array.IndexOf(there, material);
                return at >= 0 ? material with { Token = renewed[at].Token.ToArray() } : material;
            }),
        };
    }

    // Returns a warning, or null. An object that has already returned stays as it is, so an interrupted repair can be repeated.
    private static string? Put(ChangeSet set, KmipObject one, List<object> records, bool mayLoseNames)
    {
        var present = set.KmipObject(one.Id) ?? set.State.Kmip.Object(one.Scope, one.Identifier);
        var key = new KeyName(one.Scope.Region, one.Key);
        string[] lost = [];
        if (present is null)
        {
            KeyStates.Require(
                set.Key(key)
                    ?? records.OfType<KeyRecord>().FirstOrDefault(other => other.Name == key)
                    ?? throw new AwsException("KMSInvalidStateException", $"{one.Id} needs the KMS key {one.Key}, which no longer exists."),
                KeyNeed.NotEnding
            );
            lost = one.Deletion is null ? set.State.Kmip.TakenNames(one, mayLoseNames) : [];
            set.Put(one.Without(lost));
        }
        else if ((present.Scope, present.Created) != (one.Scope, one.Created))
        {
            throw new AwsException("AlreadyExistsException", $"Another object has the identifier of {one.Id} now.");
        }

        if ((present ?? one).Deletion is not null)
        {
            return $"{one.Id} is destroyed. To undo that, run: strongroom kmip restore --id {one.Id}";
        }

        if (lost is not [])
        {
            return $"{one.Id} has lost these names, because other objects have them now: {string.Join(", ", lost)}";
        }

        if (present is not null)
        {
            return $"{one.Id} was not missing, and is unchanged.";
        }

        if (set.State.Kmip.KeysOf(one.Scope).Any(other => other != one.Key))
        {
            return $"{one.Id} needs the scope's earlier KMS key {one.Key}. Enable that key, and repeat: strongroom kmip move-scope";
        }

        return null;
    }

    private static void Put(ChangeSet set, (string Path, byte[] Sealed)[] given, List<object> records)
    {
        if (given.Select(record => record.Path).FirstOrDefault(path => !MissingObjects.Covers(path) && set.Has(path)) is { } there)
        {
            throw new AwsException("AlreadyExistsException", $"The record {there} exists. Only missing records are restored.");
        }

        foreach (var (place, record) in given.Zip(records).Where(pair => pair.Second is not KmipObject))
        {
            set.Put(place.Path, record);
        }
    }
}
