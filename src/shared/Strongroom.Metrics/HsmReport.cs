using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Metrics;

/// <summary>
/// An HSM's state, for management. The two can run different releases. So never rename a member, and make
/// each new one nullable: a reader ignores members that it does not know, and gets null for those that are missing.
/// </summary>
public sealed record HsmReport
{
    /// <summary>Raise it only if the meaning of a member changes.</summary>
    public const ulong Format = 1;

    /// <summary>Stands for an HSM that does not answer.</summary>
    public static HsmReport None { get; } = new();

    /// <summary>Null only in <see cref="None"/>.</summary>
    public string? Version { get; init; }

    /// <summary>The number of an HsmState of the protocol.</summary>
    public ulong State { get; init; }

    /// <summary>Why the HSM does not serve, or can't read its store. It is a text for people.</summary>
    public string Cause { get; init; } = "";
    public SealedReason SealedReason { get; init; }

    /// <summary>Whether the HSM is sealed only until it has used the key from a planned restart.</summary>
    public bool IsRestarting { get; init; }
    public string RootOfTrust { get; init; } = "";
    public string Address { get; init; } = "";
    public ulong Epoch { get; init; }
    public ulong Sequence { get; init; }
    public ulong UptimeSeconds { get; init; }

    /// <summary>The commit that an unaccepted HSM remembers. Null after a restore or a rollback of the disk.</summary>
    public AnchorReport? Anchor { get; init; }

    /// <summary>Whether recovery shares opened the HSM, or its TPM has failed since. Null without a TPM.</summary>
    public bool? IsTpmUnused { get; init; }

    /// <summary>Whether the HSM must still replace the cluster key after a change of its root of trust.</summary>
    public bool FormerRootOpensStore { get; init; }

    /// <summary>Identifies the FIPS module that the HSM has loaded. Null if it has none.</summary>
    public ulong? FipsMark { get; init; }

    /// <summary>The progress of a running backup.</summary>
    public ulong CopiedRecords { get; init; }

    /// <summary>The keys in the last backup that the HSM could not decrypt.</summary>
    public ulong UnusableKeys { get; init; }

    /// <summary>"state" and "store", if their disks are full.</summary>
    public string[] FullDisks { get; init; } = [];

    /// <summary>The files of the state directory that were deleted or changed since the HSM used them.</summary>
    public string[] LostFiles { get; init; } = [];

    /// <summary>Programs and libraries that the HSM still runs, although an update has replaced them.</summary>
    public string[] ReplacedFiles { get; init; } = [];

    /// <summary>The receivers of the audit log that accept no events.</summary>
    public string[] FailingReceivers { get; init; } = [];

    /// <summary>The receivers of the audit log that have rejected a record within the last day.</summary>
    public string[] RejectingReceivers { get; init; } = [];
    public LimitUse[] Limits { get; init; } = [];

    /// <summary>Null if hsm.json is not valid.</summary>
    public SettingsReport? Settings { get; init; }

    /// <summary>When each CA for client certificates expires, by its reference.</summary>
    public Dictionary<string, DateTimeOffset> TrustAnchors { get; init; } = [];

    /// <summary>Empty while the HSM has not opened a cluster.</summary>
    public ModuleReport Module { get; init; } = new();

    /// <summary>Metrics by their names, only for <c>strongroom status --json</c>.</summary>
    public Dictionary<string, ulong> Counters { get; init; } = [];

    /// <exception cref="JsonException">The bytes are not a report.</exception>
    public static HsmReport Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, HsmReportJson.Default.HsmReport) ?? throw new JsonException("no report");

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, HsmReportJson.Default.HsmReport);
}

public sealed record AnchorReport(ulong Epoch, ulong Sequence);

/// <summary>Says which of the shared members of hsm.json need no restart.</summary>
/// <param name="Written">The modification time of the hsm.json that the HSM has compared, UTC.</param>
/// <param name="InEffect">The names of the members whose values the HSM uses.</param>
public sealed record SettingsReport(DateTime Written, string[] InEffect);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(HsmReport))]
internal sealed partial class HsmReportJson : JsonSerializerContext;
