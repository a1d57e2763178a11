namespace Strongroom.HsmHost.Hardening;

/// <summary>The process can't run in the way it was started, and restarting it would not help. The user sees the message as one line.</summary>
public sealed class StartRefusedException(string message) : Exception(message);
