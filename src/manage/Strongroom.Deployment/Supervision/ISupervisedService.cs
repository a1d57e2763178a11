namespace Strongroom.Deployment.Supervision;

/// <summary>The service that <c>strongroom serve</c> runs.</summary>
public interface ISupervisedService
{
    /// <summary>Reports what the service does now. Answers within three seconds.</summary>
    /// <returns>One report for each part of the service that the deployment has.</returns>
    Task<IReadOnlyList<ChildReport>> ReportAsync(CancellationToken cancel);

    /// <summary>Reads the deployment's files again.</summary>
    void Reload();

    /// <summary>Runs until it is stopped. Its own failures don't end it.</summary>
    Task RunAsync(CancellationToken stop);
}
