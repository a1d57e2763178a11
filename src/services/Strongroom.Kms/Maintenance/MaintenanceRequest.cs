namespace Strongroom.Kms.Maintenance;

/// <summary>A command's request to this machine's KMS server, which need not serve. An empty request only asks for the report.</summary>
public sealed record MaintenanceRequest
{
    /// <summary>Whether to check again if the records are older, and if the HSMs can use all keys.</summary>
    public bool Check { get; init; }

    /// <summary>The admins' approval of <see cref="MaintenanceReport.Older"/>.</summary>
    public byte[]? AcceptOlder { get; init; }

    /// <summary>The admins' approval of <see cref="MaintenanceReport.Damaged"/>.</summary>
    public byte[]? AcceptDamage { get; init; }

    /// <summary>Paths that are no longer set aside, because they were restored or given up.</summary>
    public string[]? Forget { get; init; }

    /// <summary>The sequence for <see cref="MaintenanceReport.NewKeys"/>.</summary>
    public ulong? CountKeysAfter { get; init; }

    /// <summary>Whether to fill <see cref="MaintenanceReport.IdleStatements"/>.</summary>
    public bool ChecksPolicies { get; init; }

    /// <summary>The id, alias or ARN for <see cref="MaintenanceReport.IsKeyMissing"/>.</summary>
    public string? FindKey { get; init; }

    /// <summary>If this is set, the server ignores all other members, and fills only <see cref="MaintenanceReport.User"/>.</summary>
    public UserRequest? User { get; init; }

    /// <summary>Like <see cref="User"/>, for <see cref="MaintenanceReport.Aliases"/>. It is an alias of the first account, such as alias/shop.</summary>
    public string? FindAliases { get; init; }
}
