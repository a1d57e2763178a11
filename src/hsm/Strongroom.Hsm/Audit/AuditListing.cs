using Strongroom.Audit;

namespace Strongroom.Hsm.Audit;

/// <summary>The segments of an audit log, with a signature of the HSM.</summary>
/// <param name="Newest">A head that was signed for this request. It covers all events, including this reading of the log.</param>
/// <param name="Certificates">The HSM's identity certificates, PEM; empty if there are none beside the log.</param>
public sealed record AuditListing(AuditHead Newest, string Certificates, IReadOnlyList<AuditSegment> Segments, bool More);
