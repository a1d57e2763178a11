using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Audit;

internal sealed record HsmLog(string Hsm, AuditSource Source);
