using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Strongroom.Aws.Delegation;
using Strongroom.Aws.Serving;
using Strongroom.Deployment.Disk.Clusters;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Metrics;
using Strongroom.Trail;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>
/// All that the servers and the console can ask of the control plane. Assume that an attacker sends these requests: none may take a path, or return a secret
/// of an HSM or a customer. A request without an input takes an empty text.
/// </summary>
public static class ControlRequests
{
    /// <summary>Reads the deployment's files again.</summary>
    public static ControlRequest<string, bool> Reload { get; } = new(nameof(Reload));

    public static ControlRequest<string, ControlState> DescribeState { get; } = new(nameof(DescribeState));

    /// <summary>The console sends this every few seconds, because it has no port for metrics.</summary>
    public static ControlRequest<LimitUse, bool> NoteConsoleLimit { get; } = new(nameof(NoteConsoleLimit));

    public static ControlRequest<string, MachineFacts> DescribeMachine { get; } = new(nameof(DescribeMachine));

    /// <summary>Gives DIR/env the administrator's present access key.</summary>
    public static ControlRequest<string, bool> WriteEnvironment { get; } = new(nameof(WriteEnvironment));

    /// <summary>Takes a cluster's id.</summary>
    public static ControlRequest<string, ClusterAccess> ReachCluster { get; } = new(nameof(ReachCluster));

    /// <summary>Takes a cluster's id. Returns the chain and key with which this machine's programs connect, in PEM.</summary>
    public static ControlRequest<string, string?> ReadClientCertificate { get; } = new(nameof(ReadClientCertificate));

    /// <summary>Takes a cluster's id. Returns the zones of the HSMs that serve, and whether the cluster is active. Returns null if there is no such cluster.</summary>
    public static ControlRequest<string, ClusterZones?> DescribeCluster { get; } = new(nameof(DescribeCluster));

    /// <summary>The KMS server sends this at each start, before the next five.</summary>
    public static ControlRequest<string, KmsPlace> PlaceKms { get; } = new(nameof(PlaceKms));

    public static ControlRequest<string, bool> HasOtherMachines { get; } = new(nameof(HasOtherMachines));

    public static ControlRequest<string, string[]?> ListKmsServers { get; } = new(nameof(ListKmsServers));

    /// <summary>Returns the heads that the KMS's records must contain.</summary>
    public static ControlRequest<string, string[]> ListKmsHeads { get; } = new(nameof(ListKmsHeads));

    /// <summary>Returns the HSMs of this machine and of the KMS's cluster that a fork has stopped.</summary>
    public static ControlRequest<string, string[]> ListForkedHsms { get; } = new(nameof(ListForkedHsms));

    /// <summary>Returns the other machines that answer, and run a release before 0.11.0.</summary>
    public static ControlRequest<string, string[]> ListOutdatedMachines { get; } = new(nameof(ListOutdatedMachines));

    /// <summary>Takes an account.</summary>
    public static ControlRequest<string, bool> OwnsClusters { get; } = new(nameof(OwnsClusters));

    /// <summary>Returns the text of a <see cref="MarkSignature"/>. Returns null if no HSM can sign now.</summary>
    public static ControlRequest<TrailMark, string?> SignMark { get; } = new(nameof(SignMark));

    /// <summary>Says that the trail has its last mark.</summary>
    public static ControlRequest<string, bool> EndTrail { get; } = new(nameof(EndTrail));

    /// <summary>Takes the time at which a part of the log was written.</summary>
    public static ControlRequest<DateTimeOffset, bool> IsExpired { get; } = new(nameof(IsExpired));

    /// <summary>Takes the size of the log in bytes.</summary>
    public static ControlRequest<long, bool> IsTrailTooLarge { get; } = new(nameof(IsTrailTooLarge));

    /// <summary>Returns the oldest local parts of the log that were read back from the repository.</summary>
    public static ControlRequest<string, string[]> ListStoredParts { get; } = new(nameof(ListStoredParts));

    /// <summary>Lists a cluster's audit segments in the repository and in the logs of removed HSMs.</summary>
    public static ControlRequest<string, AuditCopies> ListAuditCopies { get; } = new(nameof(ListAuditCopies));

    /// <summary>Returns bytes of a listed segment. They are fewer than requested only at its end.</summary>
    public static ControlRequest<AuditCopyRange, byte[]> ReadAuditCopy { get; } = new(nameof(ReadAuditCopy));

    /// <summary>Answers a question about the logs if an admin or auditor of the cluster has signed it. Returns JSON.</summary>
    public static ControlRequest<SignedQuestion, byte[]> AnswerReader { get; } = new(nameof(AnswerReader));

    public static ControlRequest<ForwardedCall, JsonObject> LookUpEvents { get; } = new(nameof(LookUpEvents));

    public static ControlRequest<string, JsonObject> VerifyTrail { get; } = new(nameof(VerifyTrail));

    /// <summary>Waits until the CloudHSM API is open.</summary>
    public static ControlRequest<string, bool> OpenClusterApi { get; } = new(nameof(OpenClusterApi));

    public static ControlRequest<string, Trouble?> CheckClusterApi { get; } = new(nameof(CheckClusterApi));

    public static ControlRequest<ForwardedCall, Dictionary<string, string[]>> ReadClusterConditions { get; } = new(nameof(ReadClusterConditions));

    public static ControlRequest<ForwardedCall, JsonObject> CallClusterApi { get; } = new(nameof(CallClusterApi));

    public static ControlRequest<string, JsonObject> DescribeDeployment { get; } = new(nameof(DescribeDeployment));

    public static ControlRequest<string, HsmLoad[]> ReadLoad { get; } = new(nameof(ReadLoad));

    public static ControlRequest<string, Counter[]> ReadFindingMetrics { get; } = new(nameof(ReadFindingMetrics));

    public static ControlRequest<string, Counter[]> ReadBackupMetrics { get; } = new(nameof(ReadBackupMetrics));

    public static ControlRequest<string, Counter[]> ReadCertificateMetrics { get; } = new(nameof(ReadCertificateMetrics));

    public static ControlRequest<string, string[]> ListBackupRegions { get; } = new(nameof(ListBackupRegions));

    public static ControlRequest<string, KeyRuleFile> ReadKeyRules { get; } = new(nameof(ReadKeyRules));

    /// <summary>Returns the certificate of the endpoint's CA.</summary>
    public static ControlRequest<string, string> ReadEndpointCa { get; } = new(nameof(ReadEndpointCa));
}

/// <param name="Outages">The codes of the faults that make calls fail although the servers work.</param>
/// <param name="Findings">The findings of the control plane's loops.</param>
/// <param name="Trouble">Describes a loop that has failed recently.</param>
/// <param name="Limits">The limits of the console and of the port for other machines, if they serve.</param>
public sealed record ControlState(string[] Outages, ReportedFinding[] Findings, string? Trouble, LimitUse[]? Limits = null);

/// <param name="Name">The machine's name in the trail.</param>
/// <param name="HsmAddress">The address of its first HSM.</param>
public sealed record MachineFacts(string Name, string? HsmAddress);

public sealed record ClusterZones(bool IsActive, string[] Zones);

/// <param name="Store">The location of the records in etcd. Null if they are in SQLite.</param>
/// <param name="MembersFile">The file with the present members of etcd.</param>
/// <param name="Zone">The zone of this machine's HSMs. Null if it has none, or if they are in several zones.</param>
/// <param name="GateSocket">The socket through which the servers reach etcd. Null if they connect by themselves.</param>
public sealed record KmsPlace(string? Store, string? MembersFile, bool IsForTests, string? Zone = null, string? GateSocket = null);

public sealed record HsmLoad(string Hsm, ulong Operations, ulong UptimeSeconds);

/// <param name="Index">Its position among the copies of the same segment.</param>
public sealed record AuditCopy(string Hsm, uint Number, int Index);

public sealed record AuditCopies(AuditCopy[] Copies, string? Failure, DateTimeOffset? ExpiredBefore);

public sealed record AuditCopyRange(string Cluster, AuditCopy Copy, int Offset, int Length);

/// <param name="Since">Null for the beginning of the logs.</param>
/// <param name="WithRules">Whether the deployment's own rules for keys are needed.</param>
public sealed record EvidenceQuery(string Cluster, DateTimeOffset? Since, DateTimeOffset Until, bool WithRules);

/// <summary>A request from a login on another computer.</summary>
/// <param name="Input">The request's input as JSON.</param>
public sealed record SignedQuestion(string Name, string Input, byte[] Instance, byte[] Ticket, byte[] Signature);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(long))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(DateTimeOffset))]
[JsonSerializable(typeof(Dictionary<string, string[]>))]
[JsonSerializable(typeof(Dictionary<string, string>))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(JsonObject))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(AuditCopies))]
[JsonSerializable(typeof(AuditCopyRange))]
[JsonSerializable(typeof(ClusterAccess))]
[JsonSerializable(typeof(ClusterZones))]
[JsonSerializable(typeof(ControlState))]
[JsonSerializable(typeof(Counter[]))]
[JsonSerializable(typeof(EvidenceQuery))]
[JsonSerializable(typeof(ForwardedCall))]
[JsonSerializable(typeof(HsmLoad[]))]
[JsonSerializable(typeof(KeyRuleFile))]
[JsonSerializable(typeof(KmsPlace))]
[JsonSerializable(typeof(LimitUse))]
[JsonSerializable(typeof(MachineFacts))]
[JsonSerializable(typeof(PortCall))]
[JsonSerializable(typeof(PortReply))]
[JsonSerializable(typeof(SignedQuestion))]
[JsonSerializable(typeof(TrailMark))]
[JsonSerializable(typeof(Trouble))]
internal sealed partial class ControlJson : JsonSerializerContext;
