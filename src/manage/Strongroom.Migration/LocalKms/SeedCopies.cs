using System.Text.RegularExpressions;
using Strongroom.Aws.Clients;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Migration.LocalKms;

/// <summary>
/// Finds and creates the KMS keys for the ids of a seed file. local-kms accepts any text as an id. If the KMS does not accept an id, the key gets a new one,
/// and a tag with the old one.
/// </summary>
internal sealed partial class SeedCopies(MigrationKms kms, MigrationReport report, bool loosens)
{
    private readonly Lazy<Task<Counterparts>> _counterparts = new(() => Counterparts.FindAsync(kms, report));
    private readonly Dictionary<string, string> _newIds = [];

    public static bool KeepsId(string id) => KmsId().IsMatch(id);

    /// <summary>Returns the id of the key in the KMS. Null if the key needs a new id and has not been created.</summary>
    public string? FindIdInKms(string id) => KeepsId(id) ? id : _newIds.GetValueOrDefault(id);

    /// <summary>Returns the key's metadata, or null.</summary>
    public async Task<JsonObject?> FindAsync(string id)
    {
        // An earlier run may have created the key with a new id. Its tag then has the old one.
        if (FindIdInKms(id) is null)
        {
            var counterparts = await _counterparts.Value;
            if (counterparts.FindCopy(OriginTagValueOf(id)) is not { } copy)
            {
                if (!loosens && counterparts.DescribeWithdrawal(OriginTagValueOf(id)) is { } withdrawal)
                {
                    throw new KmsClientException($"{withdrawal}; --loosen creates a new copy");
                }

                return null;
            }

            _newIds[id] = copy.Field("KeyId");
        }

        try
        {
            return await kms.DescribeAsync(FindIdInKms(id)!);
        }
        catch (KmsClientException missing) when (missing.Code == "NotFoundException")
        {
            return null;
        }
    }

    /// <summary>Creates a key without material, and returns its id.</summary>
    public async Task<string> CreateAsync(SeedEntry entry, LocalKey key)
    {
        var request = entry.Metadata.Pick("Description");
        request["KeySpec"] = key.Spec;
        request["KeyUsage"] = key.Usage;
        request["Origin"] = ImportedMaterial.ExternalOrigin;
        if (KeepsId(entry.Id))
        {
            request["NewKeyId"] = entry.Id;
            request["MultiRegion"] = entry.Id.StartsWith("mrk-", StringComparison.Ordinal);
            await kms.CallAsync("CreateKeyWithId", request);
            return entry.Id;
        }

        request["Tags"] = new JsonArray(new JsonObject { ["TagKey"] = Counterparts.OriginTag, ["TagValue"] = OriginTagValueOf(entry.Id) });
        var created = await kms.CreateCopyAsync(request, OriginTagValueOf(entry.Id), id: null, loosens);
        _newIds[entry.Id] = created.Field("KeyId");
        return _newIds[entry.Id];
    }

    // Keep this format: the script examples/from-aws-kms/reencrypt also reads it.
    private static string OriginTagValueOf(string id) => $"local-kms:key/{id}";

    [GeneratedRegex(@"\A([0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|mrk-[0-9a-f]{32})\z")]
    private static partial Regex KmsId();
}
