namespace Strongroom.Hsm.Audit;

/// <summary>The data that a module needs to write an audit log. The heads of the log are stored in the HSM's own cluster.</summary>
/// <param name="Signer">The HSM's identity key.</param>
public sealed record AuditSetup(AuditOptions Options, IAuditSigner Signer);
