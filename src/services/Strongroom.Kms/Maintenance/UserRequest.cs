namespace Strongroom.Kms.Maintenance;

/// <summary>A command's request about one IAM user. See <see cref="UserReport"/>.</summary>
/// <param name="UserId">AIDA…</param>
public sealed record UserRequest(string UserId)
{
    /// <summary>Whether to delete the user's KMIP clients first. Their objects are kept.</summary>
    public bool RevokesClients { get; init; }

    /// <summary>Whether to fill <see cref="UserReport.Keys"/>.</summary>
    public bool ListsKeys { get; init; }

    /// <summary>The person in the console who asks. The report then has only what ListKeyAccess would show that person. Null for DIR's owner.</summary>
    public ReportViewer? Viewer { get; init; }

    /// <summary>Whether to fill <see cref="UsableKey.HasOtherUsers"/>.</summary>
    public bool FindsOtherUsers { get; init; }
}
