namespace Strongroom.Deployment.Setup.Ceremony;

/// <summary>The two certificates of an HSM's hardware identity in PEM, one from each root. Both contain the same name and key.</summary>
public sealed record IdentityCertificates(string Owner, string Manufacturer);
