namespace Strongroom.Store.Tests;

/// <summary>Runs the tests or, if the first argument is a command, <see cref="Writer"/>, <see cref="Sample"/> or <see cref="Measurement"/>.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) =>
        args switch
        {
            ["write", var folder, var hsm] => Writer.RunAsync(folder, hsm),
            ["sample", var folder] => Sample.WriteAsync(folder),
            ["measure", .. var what] => Measurement.RunAsync(what),

            // The same choice as in the entry point that xunit generates. `dotnet test` and IDEs pass these options.
            _ when args.Contains("--server") || args.Contains("--internal-msbuild-node") => Xunit.MicrosoftTestingPlatform.TestPlatformTestFramework.RunAsync(
                args,
                SelfRegisteredExtensions.AddSelfRegisteredExtensions
            ),
            _ => Xunit.Runner.InProc.SystemConsole.ConsoleRunner.Run(args),
        };
}
