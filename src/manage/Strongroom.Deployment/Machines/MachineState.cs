using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Health.Findings;

namespace Strongroom.Deployment.Machines;

/// <summary>A machine's report about itself. Anybody who reaches the machine can read this, as with its metrics, so it has no paths and no names of keys.</summary>
/// <param name="Hsm">The state of its HSMs in one word: active if all serve.</param>
/// <param name="Apis">ok, failing or none.</param>
/// <param name="Trust">See <see cref="MemberFiles.LoadedTrustHash"/>.</param>
/// <param name="IsBusy">Whether it is restarting or defragmenting its member of etcd.</param>
/// <param name="OffSiteBackup">When it made its newest backup that is whole in the backup repository. Null if there is none.</param>
public sealed record MachineState(string Version, string Hsm, string Apis, string Trust, bool IsBusy, DateTimeOffset? OffSiteBackup, bool AreBackupsFailing)
{
    public const string Active = "active";
    public const string WithoutStore = "no store";
    public const string NoAnswer = "no answer";
    public const string Ok = "ok";
    public const string Failing = "failing";
    public const string NoApis = "none";

    /// <summary>The hashes of the certificates of the machines that it counts as a part of the cluster.</summary>
    public string[] Trusts { get; init; } = [];

    /// <summary>The codes of its own faults. Null if its HSM has not answered in time.</summary>
    public string[]? Faults { get; init; }

    /// <summary>Whether calls to its HSM fail, even if that is active.</summary>
    public bool IsHsmUnusable { get; init; }

    public bool IsDiskFull { get; init; }

    /// <summary>Whether its HSM has accepted a side of a fork, and its KMS server still waits for that decision.</summary>
    public bool IsAccepting { get; init; }

    /// <summary>Whether its member of etcd is stopped, because its database is old or damaged.</summary>
    public bool IsMemberSuspended { get; init; }

    /// <summary>Whether its <c>machine set-address</c> has stopped halfway.</summary>
    public bool IsMoveInterrupted { get; init; }

    /// <summary>Null unless it has seen commits that the cluster's store lacks.</summary>
    public ForkReport? Fork { get; init; }

    public MachineSpeed? Speed { get; init; }

    /// <summary>Whether its APIs fail their health checks only because it leaves the calls to a faster machine.</summary>
    public bool IsOnlySlow { get; init; }

    /// <summary>Whether it serves, or would serve if no faster machine did.</summary>
    internal bool CanServe => Hsm == Active && (Apis != Failing || IsOnlySlow) && !IsHsmUnusable;

    /// <summary>Whether clients can use its HSM and its servers.</summary>
    internal bool Serves => Hsm == Active && Apis != Failing && !IsHsmUnusable;

    /// <summary>Its HSM's state for people. While the servers work, a late HSM is not shown as "no store".</summary>
    internal string HsmText => this is { Hsm: WithoutStore, Apis: Ok, Faults: null } ? NoAnswer : Hsm;

    /// <summary>Whether its HSMs are unsealed, so that it notices changes of the list of machines.</summary>
    internal bool FollowsRecords => Hsm is Active or WithoutStore;

    /// <summary>Returns the reported faults. Without codes, it derives one fault from the other fields.</summary>
    internal FindingKind[] ListFaults() =>
        this switch
        {
            { Faults: { } codes } => Array.ConvertAll(codes, code => FindingKind.Find(code) ?? FindingKind.MachineFailing),
            { IsDiskFull: true } => [FindingKind.DiskFull],
            { Hsm: "sealed" } => [FindingKind.HsmSealed],
            { Hsm: not Active } or { Apis: Failing } => [FindingKind.MachineFailing],
            { AreBackupsFailing: true } => [FindingKind.BackupIncomplete],
            _ => [],
        };
}
