using System.Security.Cryptography;
using Strongroom.Kms.Fleet;
using Strongroom.Kms.Kmip;
using Strongroom.Store;
using Strongroom.Wire;

namespace Strongroom.Kms.Records;

/// <summary>
/// RestoreRecords, which AWS does not have. It restores records that were damaged and set aside. The records come from a backup and
/// are still sealed. The cluster's admins must have approved them. The HSMs refuse a key if they know of its deletion.
/// </summary>
internal sealed class RestoreOperations(RecordStore kmsStore, KeyFleet fleet, TimeProvider time)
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
            "restore the KMS records",
            string.Join('\n', given.Select(record => $"{record.Path} {Convert.ToHexStringLower(SHA256.HashData(record.Sealed))}"))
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
                    KmipObject { Deletion: not null } destroyed => destroyed with { Deletion = time.GetUtcNow() + KmipObject.WaitingPeriod },
                    _ => record,
                }
            );
        }

        await kmsStore.ChangeAsync(set => Put(set, given, records), cancel);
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

    // Like all key material, it must be sealed with the newest epoch key. This step also shows whether the HSMs can open it, and whether they are allowed to.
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
                Array.IndexOf(there, material) is >= 0 and var at ? material with { Token = renewed[at].Token.ToArray() } : material
            ),
        };
    }

    private static bool Put(ChangeSet set, (string Path, byte[] Sealed)[] given, List<object> records)
    {
        if (given.Select(record => record.Path).FirstOrDefault(set.Has) is { } there)
        {
            throw new AwsException("AlreadyExistsException", $"The record {there} exists. Only missing records are restored.");
        }

        foreach (var (place, record) in given.Zip(records))
        {
            set.Put(place.Path, record);
        }

        return true;
    }
}
