namespace Strongroom.Kms.Maintenance;

/// <summary>A caller whom the servers have authenticated, and whose permissions limit a <see cref="UserReport"/>.</summary>
public sealed record ReportViewer(Caller Caller, CallOrigin Origin);
