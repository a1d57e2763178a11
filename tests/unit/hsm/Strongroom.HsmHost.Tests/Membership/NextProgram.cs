using System.Text.Json.Nodes;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// The same program as it would be after an upgrade: it reads and writes the next record format. Its own runtime configuration selects this, and no setting or
/// environment variable can change it. It is the tests' build, since the installed HSM is compiled ahead of time and has no such file.
/// </summary>
internal sealed class NextProgram : IDisposable
{
    private readonly TestFolder _folder = new();

    /// <param name="change">The switch to set. Another one gives a program with another change.</param>
    public NextProgram(string change = "Strongroom.NextRecordForm")
    {
        var programs = AppContext.BaseDirectory;
        string[] patterns = ["strongroom-hsm*", "*.dll", "*.so"];
        foreach (var file in patterns.SelectMany(pattern => Directory.EnumerateFiles(programs, pattern)).Distinct())
        {
            File.Copy(file, _folder.File(Path.GetFileName(file)));
        }

        // Native libraries are in separate folders.
        foreach (var file in Directory.EnumerateFiles(Path.Combine(programs, "runtimes/linux-x64"), "*", SearchOption.AllDirectories))
        {
            var copy = _folder.File(Path.GetRelativePath(programs, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        var configuration = _folder.File("strongroom-hsm.runtimeconfig.json");
        var runtime = JsonNode.Parse(File.ReadAllText(configuration))!;
        runtime["runtimeOptions"]!["configProperties"]![change] = true;
        File.WriteAllText(configuration, runtime.ToJsonString());
    }

    public string Executable => _folder.File("strongroom-hsm");

    public void Dispose() => _folder.Dispose();
}
