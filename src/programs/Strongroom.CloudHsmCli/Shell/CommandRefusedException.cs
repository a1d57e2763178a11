namespace Strongroom.CloudHsmCli.Shell;

/// <summary>A command failed for a reason that the user can understand and correct. The answer shows the exception's message.</summary>
internal sealed class CommandRefusedException(string message, Exception? inner = null) : Exception(message, inner);
