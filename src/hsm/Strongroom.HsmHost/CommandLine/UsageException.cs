namespace Strongroom.HsmHost.CommandLine;

/// <summary>The command line is invalid. The message says why.</summary>
public sealed class UsageException(string message) : Exception(message);
