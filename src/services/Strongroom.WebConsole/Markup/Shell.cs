using Strongroom.Deployment;

namespace Strongroom.WebConsole.Markup;

/// <summary>Values in commands that people copy.</summary>
internal static class Shell
{
    public static string Word(string text) =>
        text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_/.:@=,+".Contains(letter, StringComparison.Ordinal))
            ? text
            : ShellWord.Quote(text);
}
