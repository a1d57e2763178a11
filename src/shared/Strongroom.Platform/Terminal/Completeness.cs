namespace Strongroom.Files;

/// <summary>
/// The rule for all commands: an answer that is cut, has gaps or lacks a machine says so on standard error, and exits with 2. Each run of a command has one
/// object.
/// </summary>
/// <param name="warn">Prints a text to standard error.</param>
public sealed class Completeness(Action<string> warn)
{
    /// <summary>The exit code of an incomplete answer.</summary>
    public const int IncompleteExitCode = 2;

    private volatile bool _isIncomplete;

    /// <summary>The exit code of a command that has not failed otherwise.</summary>
    public int ExitCode => _isIncomplete ? IncompleteExitCode : 0;

    /// <summary>Says what the answer lacks. The command continues, and prints the rest.</summary>
    public void Lacks(string what)
    {
        _isIncomplete = true;
        warn(what);
    }
}
