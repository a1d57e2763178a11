using System.Text.Json;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Processes.Supervision;

namespace Strongroom.WebConsole;

/// <summary>The console's settings that apply to all machines: whether it is on, the idle time, and single sign-on.</summary>
public sealed class SharedConsole(Layout layout) : SharedSetting(ConsoleProgram.Name, ConsoleProgram.SettingsFile(layout))
{
    private readonly ConsoleFiles _files = new(layout);

    public override string Title => "the console's idle time or single sign-on";

    public override string ConflictRemedy => "To choose the settings of this machine for all, run `strongroom console enable` here.";

    public override JsonNode? Read() => _files.Read() is { } settings ? ValueOf(settings) : null;

    public override void Write(JsonNode? value)
    {
        if (value is null)
        {
            _files.Delete();
            return;
        }

        var local = _files.Read();
        if (local is null)
        {
            var endpoint = new EndpointFiles(layout).Read() ?? throw new RefusalException($"{layout.Root} has no endpoint.");
            local = ConsoleFiles.Default(endpoint);
        }

        var idleMinutes = (int)value["idle_minutes"]!;
        var provider = value["provider"].Deserialize(ConsoleJson.Default.ProviderSettings);
        _files.Write(local with { IdleMinutes = idleMinutes, Provider = provider });
    }

    // The supervisor starts or stops the console. A running console notices changed settings by itself.
    public override Task ApplyAsync(CancellationToken cancel) => new SupervisorControl(layout).ReloadAsync(cancel);

    internal static JsonNode ValueOf(ConsoleSettings settings) =>
        new JsonObject
        {
            ["idle_minutes"] = settings.IdleMinutes,
            ["provider"] = JsonSerializer.SerializeToNode(settings.Provider, ConsoleJson.Default.ProviderSettings!),
        };
}
