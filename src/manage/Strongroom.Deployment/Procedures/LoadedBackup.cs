namespace Strongroom.Deployment.Procedures;

/// <summary>The choices of a restore that a repeated run can't change.</summary>
/// <param name="Fingerprint">Identifies the backup's content.</param>
public sealed record LoadedBackup(string Fingerprint, bool WithoutKms, bool WithoutRegionStore)
{
    public const string Command = "restore";

    /// <summary>The backup's id. A repeated run chooses it again only if the load has succeeded.</summary>
    public string? Id { get; init; }

    /// <summary>The backup's id, as soon as admins are asked to accept it. The restored cluster may write newer backups after that.</summary>
    public string? AcceptedId { get; init; }

    /// <summary>Describes a part that could not be restored. Null if there is none.</summary>
    public string? Missing { get; init; }
}
