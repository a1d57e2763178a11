namespace Strongroom.Deployment.Reporting;

/// <summary>One result of <c>strongroom doctor</c>.</summary>
/// <param name="Remedy">What to do about it. Null if everything is in order.</param>
/// <param name="IsFault">Whether something does not work because of it.</param>
public readonly record struct DoctorFinding(string Text, string? Remedy = null, bool IsFault = false)
{
    /// <summary>One short sentence without causes, paths or commands, for the console's overview.</summary>
    public string? Summary { get; init; }

    /// <summary>The cluster's id, if this finding is normal during that cluster's set-up.</summary>
    public string? NewCluster { get; init; }
}
