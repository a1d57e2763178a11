namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>The commands that a program prints as next steps.</summary>
internal static class PrintedCommands
{
    /// <param name="finished">the program</param>
    /// <param name="program">how its own commands begin, e.g. strongroom</param>
    public static string[] Of(Finished finished, string program) =>
        [
            .. from line in (finished.Output + "\n" + finished.Errors).Split('\n')
            let isCommand = line.StartsWith("  $ ", StringComparison.Ordinal)
            where isCommand || line.StartsWith(program + " ", StringComparison.Ordinal)
            select isCommand ? line[4..] : line,
        ];
}
