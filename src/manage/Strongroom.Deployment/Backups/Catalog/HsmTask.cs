namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>An HSM that is being created or deleted.</summary>
/// <param name="Hsm">The HSM's id, chosen before the HSM is created.</param>
/// <param name="Zone">The zone as HSMs name it, for example a for eu-west-1a.</param>
/// <param name="IsDeletion">True if the HSM is being deleted, false if it is being created.</param>
/// <param name="Asked">When this was requested, UTC.</param>
public sealed record HsmTask(string Hsm, string Zone, bool IsDeletion, DateTimeOffset Asked)
{
    /// <summary>The requested address.</summary>
    public string? Address { get; init; }

    /// <summary>For a deletion: whether the request was expected to remove the cluster's last HSM.</summary>
    public bool IsLast { get; init; }

    /// <summary>For a deletion: the backup that was made for it.</summary>
    public string? Backup { get; init; }

    /// <summary>For a deletion: whether the HSM was still being created when the deletion was requested.</summary>
    public bool IsUnfinished { get; init; }
}
