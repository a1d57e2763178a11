using System.Collections.Frozen;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Machines.Speed;
using Strongroom.Metrics;

namespace Strongroom.ServiceHost.Monitoring;

/// <summary>Explains the metrics of the servers. Every metric must be in this table.</summary>
internal static class ServersHelp
{
    private static readonly FrozenDictionary<string, string> Texts = new Dictionary<string, string>
    {
        ["strongroom_servers_info"] = "Always 1; the label says which version runs.",
        [DeploymentHealth.Metric] = "The findings of strongroom status by code, severity, the machine that has them (of), and the alert that they raise.",
        ["strongroom_server_up"] = "1 if a server can do its work: kms, kmip, xks (external key store proxy), vault (Vault's clients).",
        ["strongroom_key_stores_failing"] = "Custom key stores of the KMS whose keys can't be used, although nobody has disconnected them.",
        ["strongroom_backup_failing"] = "1 if a cluster's backups are overdue, do not reach the backup repository, or lack the KMS.",
        ["strongroom_complete_backup_timestamp_seconds"] =
            "When the newest backup was made that is in the backup repository and contains the KMS, in seconds since 1970; 0 if there is none.",
        [MetricsServer.CertificateMetric] = "When a certificate that the deployment depends on expires, in seconds since 1970. 0 if it can't be read.",
        [SpeedWatch.SyncMetric] = "How long this machine's disk needs for a small durable write.",
        [SpeedWatch.RoundTripMetric] = "The round trip to each other machine that answers.",
        [SpeedWatch.ElectionMetric] = "Elections in etcd, including those in which a leader has handed over.",
        ["strongroom_calls_total"] =
            "Calls by API, operation and result: ok, refused (the client's fault), failed (the server's fault) or left (the client did not wait).",
        ["strongroom_call_errors_total"] = "Refused and failed calls by API, operation and error code.",
        ["strongroom_call_seconds"] = "Time from a call's headers to the end of its answer, by API and operation.",
        [ListenerLoad.FailedHandshakesMetric] = "TLS handshakes that have failed, by server. The log has the reasons.",
    }
        .Concat(LimitUse.Help)
        .ToFrozenDictionary();

    public static string Of(string name) => Texts[name];
}
