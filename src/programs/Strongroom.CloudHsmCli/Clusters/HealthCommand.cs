using System.Globalization;
using Strongroom.CloudHsmCli.Audit;
using Strongroom.CloudHsmCli.Configuration;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>
/// cluster health: shows for each HSM whether and how fast it answers, whether it can read the store, how far it is behind, and the state
/// of its audit log. It also shows when certificates expire (those of the HSMs and those in this program's configuration), and recommends
/// settings that protect keys better. Needs no login.
/// </summary>
internal static class HealthCommand
{
    private const string WrapWithTrusted = "wrap-with-trusted";
    private const string RevocationWithin = "revocation-within";
    private const string DefaultRevocation = "1s";
    private const string AutoJoin = "auto-join";

    // The prefix of certificates that each HSM has for itself. All other certificates belong to the cluster.
    private const string HardwarePrefix = "hardware-";

    public const string OnlyAdmin =
        "The cluster has only one admin. If the password is lost, nobody can manage users, accept a restored store or set a new password. Create a second admin: user create --username NAME --role admin";

    private static readonly int[] WarningDays = [7, 30, 60, 90]; // Ascending.

    public static Command Create(CommandShell shell) =>
        shell.Define("health", "Show the health of each HSM, the certificates that expire soon, and recommendations", RunAsync);

    private static async Task<JsonNode> RunAsync(Call call)
    {
        var cluster = call.Cluster();
        var hsms = await EveryHsm.AskAsync(cluster, (hsm, _, cancel) => HsmHealth.AskAsync(hsm, cancel), EveryHsm.AnswerTimeout, call.Cancel);
        var answers = hsms.Select(hsm => hsm.Value).OfType<HsmHealth>().ToArray();
        var answeringHsm = hsms.First(hsm => hsm.Value is not null).Address;
        var settings = answers[0].Settings;
        var users = await TryListUsersAsync(cluster, answeringHsm, call.Cancel);
        var admins = users.Count(user => user.Role == (ulong)Role.Admin);
        var hsmWarnings = hsms.SelectMany(hsm => ListWarnings(hsm, hsms.Count, settings));
        string[] warnings = [.. hsmWarnings.Concat(WarnOfClientCertificates(cluster.Configuration)).Distinct()];
        var isDegraded = hsms.Any(hsm => hsm.Value is null or { IsStoreAway: true });
        string StatusOfHsm(HsmAnswer<HsmHealth> hsm) => StatusOf(ListWarnings(hsm, hsms.Count, settings));
        var described = hsms.Select(hsm => Describe(hsm, HsmHealth.CountCommitsBehind(hsm.Value, answers), StatusOfHsm(hsm)));
        var recommendations = UpgradeProgress
            .DescribeOutdatedHsms(answers)
            .Concat(admins == 1 ? [OnlyAdmin] : [])
            .Concat(RecommendSettings(settings, hsms.Count))
            .Concat(WarnOfUnerasedHsms(answers))
            .Concat(WarnOfEarlierGcmUse(answers));
        return new JsonObject
        {
            ["cluster-id"] = answers[0].Health.Cluster,
            ["status"] = isDegraded ? "degraded" : StatusOf(warnings),
            ["hsms"] = new JsonArray([.. described]),
            ["warnings"] = new JsonArray([.. warnings.Select(warning => JsonValue.Create(warning))]),
            ["settings"] = new JsonObject(settings.Select(setting => KeyValuePair.Create(setting.Name, (JsonNode?)setting.Value))),
            ["record-form"] = answers.Max(answer => answer.WrittenForm),
            ["recommendations"] = new JsonArray([.. recommendations.Select(text => JsonValue.Create(text))]),
        };
    }

    private static string StatusOf(IEnumerable<string> warnings) => warnings.Any() ? "warning" : "ok";

    // Recommendations are not faults, so they do not change the status.
    private static IEnumerable<string> RecommendSettings(WireSetting[] settings, int hsmCount)
    {
        if (SettingValue(settings, WrapWithTrusted) == "off")
        {
            yield return $"An application can export the extractable keys that it owns. If no application needs that, run: cluster setting set --{WrapWithTrusted} on";
        }

        if (hsmCount > 1 && SettingValue(settings, RevocationWithin) is { } time and not DefaultRevocation)
        {
            yield return $"A deleted key, a changed password or a locked user may still work on some HSMs for {time}. In return, HSMs keep serving that long while the store is unavailable. To go back to the default, run: cluster setting set --{RevocationWithin} {DefaultRevocation}";
        }

        if (SettingValue(settings, AutoJoin) == "on")
        {
            yield return $"Any HSM that was certified under the same identity CAs can join and gets the cluster's keys, without an admin's approval. When all HSMs have joined, run: cluster setting set --{AutoJoin} off";
        }
    }

    private static IEnumerable<string> WarnOfUnerasedHsms(HsmHealth[] answers) =>
        answers
            .SelectMany(answer => answer.Unerased)
            .Distinct()
            .Select(removed =>
                $"{removed.Hsm} was removed on {FormatDay(DateTimeOffset.FromUnixTimeSeconds((long)removed.Removed))} while it did not answer, so it may still have the cluster's TLS key and the keys of that time. Destroy its disk. If somebody else may have it, generate new keys and replace the TLS key: cluster certificate request --next-key"
            );

    private static IEnumerable<string> WarnOfEarlierGcmUse(HsmHealth[] answers) =>
        from answer in answers
        where answer.EarlierGcm is { Complete: false } or { Keys: > 0 } // Still searching, or found keys.
        let search = answer.EarlierGcm!.Value
        select search.Complete
            ? $"{answer.Health.Hsm}: an earlier release encrypted or wrapped by CKM_AES_GCM with {search.Keys} of the present keys, the last time on {FormatDay(DateTimeOffset.FromUnixTimeSeconds((long)search.Last))}. If the program passed an IV of 12 zero bytes, as programs written for CloudHSM do, these messages can be compared and forged. The audit log does not record IVs, and knows nothing of uses before its first event. How to check and replace the keys: docs/reference/advisories.md"
            : $"{answer.Health.Hsm} is still looking in its audit log for keys that an earlier release used with CKM_AES_GCM. Ask again in some minutes";

    private static string? SettingValue(WireSetting[] settings, string name) =>
        settings.Where(setting => setting.Name == name).Select(setting => setting.Value).FirstOrDefault();

    // Asks without a login. Returns an empty list if the HSM refuses or does not answer.
    private static async Task<IReadOnlyList<WireUser>> TryListUsersAsync(ClusterLink cluster, HostAndPort hsm, CancellationToken cancel)
    {
        await using var client = cluster.CreateClientFor(hsm, EveryHsm.AnswerTimeout);
        try
        {
            return await client.ListUsersAsync(cancel);
        }
        catch (Exception e) when (e is HsmRefusedException or HsmUnreachableException)
        {
            return [];
        }
    }

    private static IEnumerable<string> ListWarnings(HsmAnswer<HsmHealth> hsm, int hsmCount, WireSetting[] settings)
    {
        if (hsm.Value is not { Health: var health } answer)
        {
            return
            [
                hsm.Hsm is null
                    ? hsm.Cause!
                    : $"{hsm.Hsm} does not answer: {hsm.Cause}. If it is sealed, `strongroom status` on its machine prints the command that unseals it",
            ];
        }

        var consequence =
            hsmCount == 1
                ? "keys are used, but changes are refused until it is back"
                : $"keys are used for {SettingValue(settings, RevocationWithin) ?? DefaultRevocation} after it became unavailable, then everything is refused until it is back";
        var storeWarnings = answer.IsStoreAway
            ? [$"{health.Hsm} can't read the cluster's store: {consequence}. On its machine, `strongroom status` says why"]
            : answer.LostStoreMembers.Select(member =>
                $"{member} of the cluster's etcd does not answer. Changes work as long as a majority of the members answers. To start or replace it: docs/operate/etcd.md"
            );
        var expiring = health.Certificates.Where(certificate => certificate.Warning > 0);
        return
        [
            .. health.State != (ulong)HsmState.Active ? new[] { $"{health.Hsm}: the cluster is not activated" } : [],
            .. storeWarnings,
            .. health.AuditFull ? new[] { $"{health.Hsm}: the audit log has no room" } : [],
            .. health.AuditFailing ? new[] { $"{health.Hsm}: the audit log can't be written" } : [],
            .. answer.FullDisks.Select(disk => $"{health.Hsm}: the disk of its {disk} is full; keys are used, but changes are refused until there is room"),
            .. expiring.Select(life =>
                DescribeExpiry($"{OwnerOf(life.Name)}the {life.Name} certificate", DateTimeOffset.FromUnixTimeSeconds((long)life.NotAfter))
            ),
        ];

        // All HSMs report the cluster's certificates. Without an HSM's name, these warnings are equal and merged.
        string OwnerOf(string name) => hsmCount == 1 || name.StartsWith(HardwarePrefix, StringComparison.Ordinal) ? $"{health.Hsm}: " : "";
    }

    // Checks the CA that this client uses to verify the cluster, and the certificate that this client presents to the cluster.
    private static IEnumerable<string> WarnOfClientCertificates(ClusterConfiguration configuration)
    {
        var caFile = configuration.Followed is null ? configuration.CaFile : null;
        foreach (var path in new[] { caFile, configuration.Client?.Certificate }.OfType<string>())
        {
            foreach (var certificate in LogCertificates.Read(path))
            {
                var ends = new DateTimeOffset(certificate.NotAfter.ToUniversalTime());
                var timeLeft = ends - DateTimeOffset.UtcNow;
                if (WarningDays.Any(days => timeLeft < TimeSpan.FromDays(days)))
                {
                    yield return DescribeExpiry($"{path}: {certificate.Subject}", ends);
                }
            }
        }
    }

    private static string DescribeExpiry(string certificate, DateTimeOffset expiry)
    {
        var left = expiry - DateTimeOffset.UtcNow;
        var withinDays = WarningDays.FirstOrDefault(days => left < TimeSpan.FromDays(days));
        return left < TimeSpan.Zero
            ? $"{certificate} has ended on {FormatDay(expiry)}"
            : $"{certificate} ends within {withinDays} days, on {FormatDay(expiry)}";
    }

    private static string FormatDay(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static JsonObject Describe(HsmAnswer<HsmHealth> hsm, ulong? behind, string status)
    {
        var json = new JsonObject
        {
            ["address"] = hsm.Address.ToString(),
            ["hsm-id"] = hsm.Hsm,
            ["zone"] = hsm.Zone,
        };
        if (hsm.Value is not { Health: var health } answer)
        {
            json["status"] = "unreachable";
            json["cause"] = hsm.Cause;
            return json;
        }

        json["status"] = status;
        json["state"] = ((HsmState)health.State).ToString().ToLowerInvariant();
        json["version"] = health.Version;
        json["root-of-trust"] = answer.RootOfTrust;
        json["reads-record-form"] = answer.ReadForm;
        json["uptime-seconds"] = health.Uptime;
        json["latency-microseconds"] = (long)answer.Latency.TotalMicroseconds;
        json["epoch"] = health.Epoch;
        json["sequence"] = health.Sequence;
        json["commits-behind"] = behind;
        json["certificates"] = new JsonArray([.. health.Certificates.Select(Describe)]);
        return json;
    }

    private static JsonObject Describe(WireCertificateLife life)
    {
        var ends = DateTimeOffset.FromUnixTimeSeconds((long)life.NotAfter);
        return new JsonObject
        {
            ["name"] = life.Name,
            ["subject"] = life.Subject,
            ["not-after"] = HsmHealth.FormatTime(ends),
            ["days-left"] = (long)Math.Floor((ends - DateTimeOffset.UtcNow).TotalDays),
            ["warning-days"] = life.Warning,
        };
    }
}
