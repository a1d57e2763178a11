namespace Strongroom.Files;

/// <summary>Keeps .NET from switching the terminal to application mode, in which the cursor keys and the keypad send other codes.</summary>
/// <remarks>
/// When the console is first used, .NET reads the terminfo entry that TERM names and sends its <c>smkx</c>. It sends it again after each child process, and
/// never sends <c>rmkx</c>. No setting prevents this. The entry <c>ansi</c> has no <c>smkx</c>, and .NET recognizes the keys in both modes.
/// </remarks>
public static class KeypadMode
{
    private const string Variable = "TERM";

    /// <summary>Call this before the program uses the console or starts a thread.</summary>
    public static void LeaveUnchanged()
    {
        var terminalType = Environment.GetEnvironmentVariable(Variable);
        if ((Console.IsInputRedirected && Console.IsOutputRedirected) || terminalType is null or "" or "dumb")
        {
            return;
        }

        Environment.SetEnvironmentVariable(Variable, "ansi");
        using (var output = Console.OpenStandardOutput())
        {
            output.Write([]); // makes .NET read the terminfo entry of "ansi", which it then keeps
        }

        // Colours and child processes depend on the real value.
        Environment.SetEnvironmentVariable(Variable, terminalType);
    }
}
