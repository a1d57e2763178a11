namespace Strongroom.Deployment.Hsms.Adding;

/// <summary>The application of a new HSM. It is sent to a machine of the cluster that the HSM wants to join. Nothing in it is secret.</summary>
/// <param name="IdentityRequest">The certificate signing request for its hardware identity, in PEM. The ceremony's roots certify it.</param>
/// <param name="Application">Its application to a member, signed by its hardware identity.</param>
public sealed record SentApplication(string Cluster, string Hsm, string Address, string IdentityRequest, byte[] Application)
{
    /// <summary>
    /// The HSM's root of trust, if <c>hsm enroll</c> chose it by default. Null if a person chose it.
    /// </summary>
    public string? UnchosenRootOfTrust { get; init; }

    /// <summary>The HSM's root of trust, as its machine states it.</summary>
    public string? RootOfTrust { get; init; }

    /// <summary>DIR on the new HSM's machine, for the command that must be run there next.</summary>
    public string? Directory { get; init; }

    /// <summary>The name of the KMS server that joins with the HSM. Null if only the HSM joins.</summary>
    public string? KmsServer { get; init; }

    /// <summary>The public key of <see cref="KmsServer"/>.</summary>
    public byte[]? KmsKey { get; init; }
}
