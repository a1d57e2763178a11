using System.Diagnostics;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Supervision;

/// <summary>Replaces PATH by a folder of scripts, so that no real program is found. Its tests belong to <see cref="AloneInProcess"/>.</summary>
internal sealed class ScriptedPrograms : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly string? _path = Environment.GetEnvironmentVariable("PATH");

    public ScriptedPrograms()
    {
        File.WriteAllText(_folder["calls"], "");
        Environment.SetEnvironmentVariable("PATH", _folder.Path);
    }

    /// <summary>The name and the arguments of each call, one call in each line.</summary>
    public string Calls => File.ReadAllText(_folder["calls"]).TrimEnd();

    // A shell writes the file. A file that this process has just written can be busy, if another thread forks meanwhile.
    public async Task AddAsync(string name, string script = "")
    {
        var text = $"#!/bin/sh\necho \"{name} $*\" >>'{_folder["calls"]}'\n{script}\n";
        var start = new ProcessStartInfo("/bin/sh", ["-c", "printf %s \"$1\" >\"$0\"", _folder[name], text]);
        Assert.Equal(0, (await Process.RunAsync(start, TestContext.Current.CancellationToken)).ExitCode);
        File.SetUnixFileMode(_folder[name], UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose()
    {
        Environment.SetEnvironmentVariable("PATH", _path);
        _folder.Dispose();
    }
}
