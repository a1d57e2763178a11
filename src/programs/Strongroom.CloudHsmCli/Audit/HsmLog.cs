using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Audit;

/// <summary>The audit log of one HSM.</summary>
internal sealed record HsmLog(string Hsm, AuditSource Source);
