namespace Strongroom.Deployment.Servers.Endpoint;

/// <summary>The state of the endpoint for AWS's APIs at one moment.</summary>
/// <param name="Region">The region for which clients sign their requests.</param>
/// <param name="Cause">Why it does not answer; empty if it does.</param>
public sealed record EndpointStatus(string Url, string Region, bool IsServing, string Cause)
{
    /// <summary>The cause of an endpoint that has just joined the others. It ends by itself.</summary>
    internal const string AwaitsCertificate = "it waits for a certificate from the built-in CA";

    /// <inheritdoc cref="Processes.ChildReport.Code"/>
    internal string? Code { get; init; }

    /// <summary>Whether the cause is <see cref="AwaitsCertificate"/>.</summary>
    internal bool IsAwaitingCertificate { get; init; }
}
