namespace Strongroom.Metrics;

/// <summary>The part of an <see cref="HsmReport"/> that needs an open cluster. Null means unknown.</summary>
public sealed record ModuleReport
{
    public ulong? Users { get; init; }
    public ulong? MaxUsers { get; init; }
    public ulong? Keys { get; init; }
    public ulong? Sessions { get; init; }

    /// <summary>The successful uses of keys since the process started.</summary>
    public ulong Operations { get; init; }
    public ulong Signatures { get; init; }

    /// <summary>The sequence of the last commit that a backup must contain.</summary>
    public ulong LastChange { get; init; }

    /// <summary>Whether the HSM still waits for the KMS's domain keys.</summary>
    public bool LacksKmsKeys { get; init; }
    public bool HasKmsServers { get; init; }

    /// <summary>For each enrolled KMS server, for how long it has not confirmed a new domain key.</summary>
    public Dictionary<string, ulong> KmsLagSeconds { get; init; } = [];

    /// <summary>The references of trusted keys that could not become trusted now.</summary>
    public string[] OlderTrustedKeys { get; init; } = [];

    /// <summary>For each user who has several private keys with an empty id, the references of the first of these keys.</summary>
    public Dictionary<string, string[]> KeysWithoutId { get; init; } = [];

    /// <summary>The <see cref="Protections"/> that are off, and that admins have not declined.</summary>
    public string[]? UndecidedProtections { get; init; }
    public StoreMemberReport[] StoreMembers { get; init; } = [];
    public AuditReport Audit { get; init; } = new(0, 0, IsSkipping: false, IsRefusing: false);
    public ApprovalReport Approvals { get; init; } = new(0, Approvers: null, AreNamed: null, []);
    public RotationReport Rotation { get; init; } = new(0, 0, 0, 0, []);

    /// <summary>Null unless the cluster is in FIPS mode.</summary>
    public FipsReport? Fips { get; init; }
}

/// <summary>A member of the etcd that contains the records, as the HSM sees it.</summary>
public sealed record StoreMemberReport(string Name, string Address, bool IsUp);

/// <param name="IsSkipping">Whether the log has no room or can't be written.</param>
/// <param name="IsRefusing">Whether the HSM refuses every use of a key, because it can't log that.</param>
public sealed record AuditReport(ulong UsedBytes, ulong CapacityBytes, bool IsSkipping, bool IsRefusing);

/// <param name="Needed">The most approvals that a change by admins needs.</param>
/// <param name="Approvers">The admins who have an approval key.</param>
/// <param name="AreNamed">The setting named-approvals.</param>
/// <param name="SharingUsers">Users whose approval key another user has too.</param>
public sealed record ApprovalReport(ulong Needed, ulong? Approvers, bool? AreNamed, string[] SharingUsers)
{
    /// <summary>Whether passwords don't approve changes of the cluster, because password-approvals is off.</summary>
    public bool RefusesPasswords { get; init; }
}

/// <summary>The rotation of the cluster key. Times are seconds since 1970, or 0 if there is none.</summary>
/// <param name="AwaitedHsms">The HSMs that have not confirmed the newest key.</param>
public sealed record RotationReport(ulong RecordsLeft, ulong OldKeys, ulong KeptUntil, ulong Next, string[] AwaitedHsms);

public sealed record FipsReport(bool IsStrict, bool HasProvider, bool RequiresProvider);
