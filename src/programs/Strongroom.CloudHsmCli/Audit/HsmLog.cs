using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The audit log of one HSM.</summary>
/// <param name="Hsm">The HSM's id.</param>
internal sealed record HsmLog(string Hsm, AuditSource Source);
