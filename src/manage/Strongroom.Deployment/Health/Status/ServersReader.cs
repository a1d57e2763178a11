using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;
using Strongroom.Kms;

namespace Strongroom.Deployment.Health.Status;

/// <summary>Reads the state of the endpoint, the KMS and the other servers of this machine.</summary>
internal sealed class ServersReader(Layout layout)
{
    /// <returns>Null if their process does not answer.</returns>
    public Task<ChildReport[]?> AskAsync(CancellationToken cancel) => SupervisorSocket.AskAsync(layout.ServersSocket, SupervisorVerb.Report, cancel);

    /// <summary>Returns the status with the states of the endpoint, the KMS and the other servers.</summary>
    /// <param name="status">Must have the supervisor's report.</param>
    /// <param name="answer">The reports of the servers' process. Null if it has not answered.</param>
    public DeploymentStatus AddServerStates(DeploymentStatus status, ChildReport[]? answer)
    {
        var process = status.Processes?.GetValueOrDefault(ServersProgram.Name);

        // `trouble` says why the process has not answered. It is null if it has, and empty if the process is starting.
        var causeWithoutProcess = status.SupervisorPid == 0 ? "it is not started" : "it has not answered";
        var trouble = answer is null ? process?.Cause ?? causeWithoutProcess : null;
        var reports = (answer ?? []).ToDictionary(report => report.Name);
        var endpoint = ReadEndpoint(reports, trouble);
        var kms = ReadKms(reports.GetValueOrDefault(ChildReport.KmsName), trouble);
        var others = reports
            .Values.Where(report => report.Name is not (ChildReport.EndpointName or ChildReport.KmsName))
            .Select(report => new ServerStatus(report.Name, report.State == ChildState.Running, report.Cause) { Code = report.Code });

        // The status of the endpoint or the KMS shows the trouble. If neither exists, the process gets its own row.
        var needsOwnRow = trouble is not (null or "") && endpoint is null && kms is null && status.SupervisorPid != 0;
        return status with
        {
            Endpoint = endpoint,
            Kms = kms,
            Servers = needsOwnRow ? [new(ServersProgram.Name, IsServing: false, trouble!)] : [.. others],
            AreServersSilent = answer is null,
            ServersVersion = reports.Values.Select(report => report.SenderVersion).FirstOrDefault(),
            ServerLimits = [.. reports.Values.SelectMany(report => report.Limits ?? [])],
            Reported = [.. reports.Values.SelectMany(report => report.Findings ?? []).Select(finding => finding.ToFinding())],
        };
    }

    // For damaged settings. A server that still runs fails only at its next start, so it gets the code KeyFileMissing.
    private static string? CodeIfRunning(ChildReport? report) => report?.State == ChildState.Running ? FindingKind.KeyFileMissing.Code : null;

    private static KmsObstacle ObstacleOf(ChildReport? report) => Enum.TryParse<KmsObstacle>(report?.Obstacle, out var obstacle) ? obstacle : KmsObstacle.Other;

    // Returns null if the deployment has no endpoint. If its record is lost or damaged, URL and region are empty.
    private EndpointStatus? ReadEndpoint(Dictionary<string, ChildReport> reports, string? trouble)
    {
        var report = reports.GetValueOrDefault(ChildReport.EndpointName);
        try
        {
            var files = new EndpointFiles(layout);
            if (files.Read() is not { } endpoint)
            {
                var isLost = new KmsFiles(layout).HasServed && (!files.IsRemoved || MachineList.Find(layout) is not null);
                return isLost
                    ? new(Url: "", Region: "", IsServing: false, $"{files.RecordFile} is missing. Put back a copy, or run `strongroom endpoint enable`")
                    : null;
            }

            // Until the KMS serves, its own state names the cause.
            if (endpoint.AwaitsCertificate && reports.GetValueOrDefault(ChildReport.KmsName)?.State == ChildState.Running)
            {
                return new EndpointStatus(endpoint.Url, endpoint.Region, IsServing: false, EndpointStatus.AwaitsCertificate) { IsAwaitingCertificate = true };
            }

            return new EndpointStatus(endpoint.Url, endpoint.Region, report?.State == ChildState.Running, report?.Cause ?? trouble ?? "");
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            var cause = broken is RefusalException { Remedy: { } remedy } ? $"{broken.Message.TrimEnd('.')}. {remedy.TrimEnd('.')}" : broken.Message;
            return new EndpointStatus(Url: "", Region: "", IsServing: false, cause) { Code = CodeIfRunning(report) };
        }
    }

    // Returns null if the deployment has no KMS. If the KMS's settings file is lost or damaged, Cluster is "".
    private KmsStatus? ReadKms(ChildReport? report, string? trouble)
    {
        try
        {
            var files = new KmsFiles(layout);
            if (files.HasServed && !files.HasRecord)
            {
                return new KmsStatus(Cluster: "", IsServing: false, $"{files.RecordFile} is missing. Put back a copy, or restore a backup")
                {
                    Code = CodeIfRunning(report),
                };
            }

            if (files.Read() is not { } kms)
            {
                return null;
            }

            var text = report?.Cause ?? (trouble is { Length: > 0 } ? trouble : "it is just starting");
            return new KmsStatus(kms.Cluster, report?.State == ChildState.Running, text)
            {
                Code = report?.Code,
                Obstacle = ObstacleOf(report),
                Server = kms.Server,
            };
        }
        catch (Exception broken) when (broken is RefusalException or IOException or UnauthorizedAccessException)
        {
            return new KmsStatus(Cluster: "", IsServing: false, broken.Message) { Code = CodeIfRunning(report) };
        }
    }
}
