namespace Strongroom.Deployment.Health.Findings;

/// <summary>The kinds of calls that clients make at one machine.</summary>
[Flags]
public enum Calls
{
    None = 0,
    Hsm = 1,

    /// <summary>The KMS and the other APIs of the endpoint.</summary>
    Aws = 2,
    Vault = 4,
    Kmip = 8,
    Xks = 16,

    /// <summary>The calls that need the KMS. They also share the endpoint's certificate.</summary>
    ThroughKms = Aws | Vault | Kmip,
    ToServers = ThroughKms | Xks,
    All = Hsm | ToServers,
}
