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

    /// <summary>The region whose KMS keys were read. Null if none were read.</summary>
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

        using var connection = kms is null ? null : new KmsConnection(kms, time);
        var kmsKeys = connection is null ? [] : await KmsKeyList.ReadAsync(connection, cancel);
        return new PresentState
        {
            Cluster = cluster,
            Hsms = hsms,
            Users = await admin.ListUsersAsync(cancel),
            Quorum = await admin.GetQuorumSettingsAsync(cancel),
            Settings = await admin.ListSettingsAsync(cancel),
            RequiresClientCertificates = await admin.GetMtlsEnforcementAsync(cancel),
            Keys = await ClusterKeyList.ReadAsync(admin, cluster, cancel),
            KmsRegion = kms?.Region,
            KmsKeys = kmsKeys,
            KmsAccess = await ReadAccessAsync(connection, kmsKeys, cancel),
            Time = time.GetUtcNow(),
        };
    }

    private static async Task<Dictionary<string, JsonObject?>> ReadAccessAsync(KmsConnection? kms, IReadOnlyList<KeyFacts> keys, CancellationToken cancel)
    {
        Dictionary<string, JsonObject?> answers = [];
        foreach (var key in keys)
        {
            try
            {
                answers[key.Name] = await kms!.CallJsonAsync("DescribeKeyAccess", new() { ["KeyId"] = key.Name }, cancel);
            }
            catch (KmsClientException refused) when (refused.IsRefusal)
            {
                answers[key.Name] = null;
            }
        }

        return answers;
    }

    private static async Task<ObservedHsm> ObserveAsync(HsmClient admin, WireHsmPlace place, List<string> gaps, TimeProvider time, CancellationToken cancel)
    {
        var silent = new ObservedHsm(place, null, 0);
        await using var client = silent.Connect(admin);
        try
        {
            var info = await client.GetClusterInfoAsync(cancel);
            var asked = time.GetUtcNow().ToUnixTimeSeconds();
            var token = await client.CallAsync<GetTokenInfoRequest, GetTokenInfoReply>(new(), cancel);
            var answered = time.GetUtcNow().ToUnixTimeSeconds();
            var clock = DateTimeOffset
                .ParseExact(token.UtcTime, "yyyyMMddHHmmss'00'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)
                .ToUnixTimeSeconds();

            // The HSM has read its clock at some moment during the call. So a slow answer is not a difference.
            return new ObservedHsm(place, info, clock - Math.Max(asked, Math.Min(clock, answered)));
        }
        catch (Exception error) when (error is HsmUnreachableException or HsmRefusedException or HsmNotTrustedException)
        {
            gaps.Add($"{place.Hsm} does not answer, so its log could not be read: {error.Message}");
            return silent;
        }
    }
}
