namespace Strongroom.Hsm.Settings;

/// <summary>How many approvals the admins' services need, and how long quorum tokens are valid.</summary>
/// <param name="User">Number of approvals for changes to users; 1: none.</param>
/// <param name="Quorum">Number of approvals for changes to these numbers; 1: none.</param>
/// <param name="Cluster">Number of approvals for changes to the cluster's settings; 1: none.</param>
/// <param name="GeneratedFor">The time within which a token must be approved.</param>
/// <param name="ApprovedFor">The time within which an approved token must be used.</param>
public sealed record QuorumSettings(int User, int Quorum, int Cluster, TimeSpan GeneratedFor, TimeSpan ApprovedFor)
{
    /// <summary>The settings of a new cluster: no approvals needed, ten minutes.</summary>
    public static QuorumSettings Initial { get; } = new(1, 1, 1, TimeSpan.FromMinutes(10), TimeSpan.FromMinutes(10));

    public int Highest => Math.Max(User, Math.Max(Quorum, Cluster));

    /// <summary>Returns the number of approvals that a service of the admins needs.</summary>
    public int ApprovalsFor(QuorumService service) =>
        service switch
        {
            QuorumService.User => User,
            QuorumService.Quorum => Quorum,
            QuorumService.Cluster => Cluster,
            _ => throw new ArgumentOutOfRangeException(nameof(service), service, "This is not a service of the admins."),
        };

    public QuorumSettings With(QuorumService service, int value) =>
        service switch
        {
            QuorumService.User => this with { User = value },
            QuorumService.Quorum => this with { Quorum = value },
            QuorumService.Cluster => this with { Cluster = value },
            QuorumService.OfAdmins => this with { User = value, Quorum = value, Cluster = value },
            _ => throw new ArgumentOutOfRangeException(nameof(service), service, "This is not a service of the admins."),
        };
}
