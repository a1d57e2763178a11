using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Terminal;

/// <summary>Prints notes and warnings for people. They can contain other users' text.</summary>
internal static class StandardError
{
    public static void Print(string text) => Console.Error.WriteLine(TerminalText.Message(text));
}
