namespace Strongroom.HsmHost.CommandLine;

/// <summary>No passphrase was given, or it can't be used. The message says why.</summary>
public sealed class PassphraseException(string message) : Exception(message);
