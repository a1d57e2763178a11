using Strongroom.Deployment.Health.Findings;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Processes;

/// <summary>The state of a program as the supervisor sees it, or of a part of <c>strongroom serve</c> as that process sees it.</summary>
/// <param name="Name">The HSM's id, the name of a member of etcd, <see cref="ServersProgram.Name"/>, or the name of a part of the servers, such as
/// <see cref="EndpointName"/>.</param>
/// <param name="Pid">The process id while it runs, otherwise 0. Always 0 for a part of a process.</param>
/// <param name="Cause">How it last ended, with the last line that it wrote. Empty if it has never ended.</param>
public sealed record ChildReport(string Name, ChildState State, int Pid, int Starts, string Cause)
{
    public const string EndpointName = "endpoint";
    public const string KmsName = "kms";

    public const string KmipName = "KMIP clients";

    /// <summary>The version of the process that has sent this report.</summary>
    public string? SenderVersion { get; init; }

    /// <summary>The limits of all listeners of the servers. Only the report of the KMS has them.</summary>
    public LimitUse[]? Limits { get; init; }

    /// <summary>The code of the finding, if the part fails only for some keys or jobs. Null if all its calls fail, or none.</summary>
    public string? Code { get; init; }

    /// <summary>The findings of the servers' own loops. Only the report of the KMS has this.</summary>
    public ReportedFinding[]? Findings { get; init; }

    /// <summary>The name of the KMS's obstacle, if it does not serve. It is a text, because a later release may add names.</summary>
    public string? Obstacle { get; init; }

    /// <summary>Why the service can't unseal this HSM with its stored passphrase. Null if nothing has failed.</summary>
    public string? PassphraseFault { get; init; }

    /// <summary>Where the KMIP server listens. Null for other parts.</summary>
    public string? Address { get; init; }

    /// <summary>Changes when the process that answers runs another program.</summary>
    public string? SenderStart { get; init; }

    /// <summary>The systemd service that runs the supervisor. Null if there is none, and in release 0.11.0.</summary>
    public string? Unit { get; init; }

    /// <summary>Whether the supervisor lacks a change of its unit. Release 0.11.0 sets this only for <see cref="SupervisorVerb.Reload"/>.</summary>
    public bool HaveUnitsChanged { get; init; }

    /// <summary>Whether this HSM or etcd was started without the present limits and sandbox of <see cref="Unit"/>.</summary>
    public bool LacksUnitSettings { get; init; }

    /// <summary>Whether it lacks them because the service has not started it.</summary>
    public bool IsOutsideUnit { get; init; }

    /// <summary>Whether the process that has sent this report is too old to run beside this version.</summary>
    internal bool IsFromTooOld => SenderVersion is null || OldestVersion.IsAfter(SenderVersion);
}
