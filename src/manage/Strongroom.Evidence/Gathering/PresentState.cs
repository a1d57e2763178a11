using System.Globalization;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment.Clusters.KeyRules;
using Strongroom.Wire;

namespace Strongroom.Evidence.Gathering;

/// <summary>The answers of the cluster and the KMS while the command runs.</summary>
internal sealed record PresentState
{
    public required string Cluster { get; init; }

    public required IReadOnlyList<ObservedHsm> Hsms { get; init; }

    public required IReadOnlyList<WireUser> Users { get; init; }

    public required GetQuorumSettingsReply Quorum { get; init; }

    public required IReadOnlyList<WireSetting> Settings { get; init; }

    public required bool RequiresClientCertificates { get; init; }

    public required IReadOnlyList<KeyFacts> Keys { get; init; }

    /// <summary>The regions whose KMS keys were read, as text. Null if none were read.</summary>
    public required string? KmsRegion { get; init; }

    public required IReadOnlyList<KeyFacts> KmsKeys { get; init; }

    /// <summary>The answers of DescribeKeyAccess by the key's ARN. Null if the KMS has refused it.</summary>
    public IReadOnlyDictionary<string, JsonObject?> KmsAccess { get; init; } = new Dictionary<string, JsonObject?>();

    /// <summary>The time after the last answer.</summary>
    public required DateTimeOffset Time { get; init; }

    /// <summary>Asks the cluster, and the KMS if <paramref name="kms"/> is given. Adds HSMs that do not answer to <paramref name="gaps"/>.</summary>
    public static async Task<PresentState> ReadAsync(
        HsmClient admin,
        string cluster,
        KmsAccess? kms,
        List<string> gaps,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var hsms = new List<ObservedHsm>();
        foreach (var place in (await admin.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), cancel)).Hsms)
        {
            hsms.Add(await ObserveAsync(admin, place, gaps, time, cancel));
        }

        string[] regions = kms is null ? [] : await ListRegionsAsync(kms, gaps, time, cancel);
        List<KeyFacts> kmsKeys = [];
        Dictionary<string, JsonObject?> access = [];
        foreach (var region in regions)
        {
            using var connection = new KmsConnection(kms! with { Region = region }, time);
            try
            {
                var keys = await KmsKeyList.ReadAsync(connection, cancel);
                kmsKeys.AddRange(keys);
                foreach (var key in keys)
                {
                    access[key.Name] = await TryReadAccessAsync(connection, key.Name, cancel);
                }
            }
            catch (KmsClientException refused) when (refused.IsRefusal && region != kms.Region)
            {
                gaps.Add($"The KMS keys in {region} were not checked. {refused.Message}");
            }
        }

        return new PresentState
        {
            Cluster = cluster,
            Hsms = hsms,
            Users = await admin.ListUsersAsync(cancel),
            Quorum = await admin.GetQuorumSettingsAsync(cancel),
            Settings = await admin.ListSettingsAsync(cancel),
            RequiresClientCertificates = await admin.GetMtlsEnforcementAsync(cancel),
            Keys = await ClusterKeyList.ReadAsync(admin, cluster, cancel),
            KmsRegion = kms is null ? null : string.Join(", ", regions),
            KmsKeys = kmsKeys,
            KmsAccess = access,
            Time = time.GetUtcNow(),
        };
    }

    // Lists the account's regions. The caller's own region comes first, because ReadAsync fails if that one refuses.
    private static async Task<string[]> ListRegionsAsync(KmsAccess kms, List<string> gaps, TimeProvider time, CancellationToken cancel)
    {
        using var connection = new KmsConnection(kms, time);
        try
        {
            var answer = await connection.CallJsonAsync("ListKeyDetails", new() { ["Limit"] = 1, ["WithRegions"] = true }, cancel);
            if (answer["Regions"] is JsonArray regions)
            {
                return [.. regions.Select(region => $"{region}").Order(StringComparer.Ordinal).Prepend(kms.Region).Distinct()];
            }
        }
        catch (KmsClientException refused) when (refused.IsRefusal)
        {
            // The gap below reports this.
        }

        gaps.Add($"Only the KMS keys in {kms.Region} were checked, because the KMS did not list the account's regions. Upgrade all KMS servers.");
        return [kms.Region];
    }

    private static async Task<JsonObject?> TryReadAccessAsync(KmsConnection kms, string key, CancellationToken cancel)
    {
        try
        {
            return await kms.CallJsonAsync("DescribeKeyAccess", new() { ["KeyId"] = key }, cancel);
        }
        catch (KmsClientException refused) when (refused.IsRefusal)
        {
            return null; // The report says that this key's access was not read.
        }
    }

    private static async Task<ObservedHsm> ObserveAsync(HsmClient admin, WireHsmPlace place, List<string> gaps, TimeProvider time, CancellationToken cancel)
    {
        var unreachable = new ObservedHsm(place, Info: null, ClockAhead: 0);
        await using var client = unreachable.Connect(admin);
        try
        {
            var info = await client.GetClusterInfoAsync(cancel);
            var asked = time.GetUtcNow().ToUnixTimeSeconds();
            var token = await client.CallAsync<GetTokenInfoRequest, GetTokenInfoReply>(new(), cancel);
            var answered = time.GetUtcNow().ToUnixTimeSeconds();
            var hsmClock = DateTimeOffset
                .ParseExact(token.UtcTime, "yyyyMMddHHmmss'00'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)
                .ToUnixTimeSeconds();

            // The HSM read its clock during the call. Compare it with the nearest local time in that interval.
            var localClock = Math.Max(asked, Math.Min(hsmClock, answered));
            return new ObservedHsm(place, info, hsmClock - localClock);
        }
        catch (Exception error) when (error is HsmUnreachableException or HsmRefusedException or HsmNotTrustedException)
        {
            gaps.Add($"{place.Hsm} does not answer, so its log could not be read: {error.Message}");
            return unreachable;
        }
    }
}
