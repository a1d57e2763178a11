using System.CommandLine;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Stories;
using Strongroom.Deployment.Disk;

namespace Strongroom.AdminCli.Tests.Clusters;

/// <summary>A working directory with a deployment in which nothing runs. Its tests belong to <see cref="AloneInProcess"/>.</summary>
internal sealed class IdleFolder : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly StoryProcess _process;

    /// <param name="variables">Words of the form NAME=VALUE.</param>
    public IdleFolder(string variables = "")
    {
        Layout = new(_folder["dir"]);
        Layout.Create();
        var pairs = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => word.Split('=', 2));
        _process = new(_folder.Path, pairs.Append(new[] { "STRONGROOM_DIR", Layout.Root }).ToDictionary(pair => pair[0], pair => pair[1]));
    }

    public Layout Layout { get; }

    public static ParseResult Parse(string line) => RealCommands.Root.Parse(line);

    /// <summary>Replaces the working directory in a text by HERE.</summary>
    public static string Shorten(string text) => text.Replace(Environment.CurrentDirectory, "HERE", StringComparison.Ordinal);

    public void Dispose()
    {
        _process.Dispose();
        _folder.Dispose();
    }
}
