namespace Strongroom.Deployment.Hsms;

/// <summary>How an HSM left its cluster.</summary>
public enum Removal
{
    /// <summary>The HSM has proved that its keys are destroyed.</summary>
    Erased,

    /// <summary>The HSM could not prove this. It may be able to forge login tickets, so all earlier tickets have ended.</summary>
    Lost,

    /// <summary>The HSM was still being created, and never had the cluster's keys.</summary>
    NeverJoined,
}
