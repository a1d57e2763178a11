namespace Strongroom.Deployment.Servers.KmipServing;

/// <summary>A KMIP client, and the certificate that was just registered for it.</summary>
/// <param name="OlderFingerprints">Its older certificates, which still work.</param>
/// <param name="PolicyCommand">The command that allows KMIP in the scope. Null if the user's policies already allow it.</param>
public sealed record EnrolledKmipClient(
    string Name,
    string User,
    string Scope,
    string Fingerprint,
    DateTimeOffset Expires,
    IReadOnlyList<string> OlderFingerprints,
    KmipConfiguration Configuration,
    string? PolicyCommand
);
