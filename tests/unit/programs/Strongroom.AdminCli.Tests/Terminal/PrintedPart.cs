using System.CommandLine;
using Strongroom.AdminCli.Terminal;

namespace Strongroom.AdminCli.Tests.Terminal;

/// <summary>Like <see cref="Printed.WithCodeAsync"/>, for asynchronous parts of commands.</summary>
internal static class PrintedPart
{
    /// <param name="folder">The working directory.</param>
    public static Task<Printed> WithCodeAsync(string folder, Func<CancellationToken, Task<int>> part)
    {
        Func<ParseResult, CancellationToken, Task<int>> run = (_, cancel) => part(cancel);
        return Printed.RunAsync(new RootCommand { CommandLineOptions.Command("part", "", "", run) }, folder, "part");
    }

    /// <inheritdoc cref="WithCodeAsync"/>
    public static Task<Printed> OfAsync(string folder, Func<CancellationToken, Task> part) => WithCodeAsync(folder, async cancel =>
        {
            await part(cancel);
            return 0;
        });
}
