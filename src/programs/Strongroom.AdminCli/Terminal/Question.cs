namespace Strongroom.AdminCli.Terminal;

/// <summary>Questions that a person answers with yes or no.</summary>
internal static class Question
{
    /// <summary>Asks a question. If the user only presses Enter, the answer is no.</summary>
    /// <param name="question">The question, such as "Go on?"</param>
    /// <param name="noTerminal">The error message if there is no terminal to ask on.</param>
    public static bool Confirm(string question, string noTerminal)
    {
        if (Console.IsInputRedirected)
        {
            throw new RefusalException(noTerminal);
        }

        Console.Error.Write($"{question} [y/N] ");
        return Console.ReadLine()?.Trim() is "y" or "Y" or "yes";
    }
}
