namespace Strongroom.AdminCli.Terminal;

/// <summary>Questions that a person answers with yes or no.</summary>
internal static class Question
{
    /// <summary>Asks for yes or no. If the user only presses Enter, the answer is no.</summary>
    /// <param name="noTerminal">The error message if there is no terminal to ask on.</param>
    public static bool Confirm(string question, string noTerminal)
    {
        if (Console.IsInputRedirected)
        {
            throw new RefusalException(noTerminal);
        }

        Console.Error.Write($"{question} [y/N] ");
        return Parse(Console.ReadLine()) == true;
    }

    /// <summary>Asks until the user types yes or no. Use this if it is unsafe to take a typo as "no".</summary>
    /// <param name="noAnswer">The error message if the input ends first.</param>
    public static bool AskUntilAnswered(string question, string noAnswer, TextReader input, TextWriter output)
    {
        while (true)
        {
            output.Write($"{question} [yes/no] ");
            var line = input.ReadLine() ?? throw new RefusalException(noAnswer);
            if (Parse(line) is { } answer)
            {
                return answer;
            }
        }
    }

    private static bool? Parse(string? line) =>
        line?.Trim().ToUpperInvariant() switch
        {
            "Y" or "YES" => true,
            "N" or "NO" => false,
            _ => null,
        };
}
