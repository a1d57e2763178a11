using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Processes;

namespace Strongroom.Manage.Tests.Deployment.Processes;

/// <summary>A temporary root folder with the unit of a service, as the packages install it.</summary>
internal sealed class UnitFolders : IDisposable
{
    public const string Packaged = "[Unit]\nDescription=HSMs\n\n[Service]\nRestart=on-failure\nKillMode=process\nLimitNOFILE=65536\n";

    private readonly TemporaryDirectory _root = new();
    private readonly string _unit;

    public UnitFolders(string unit = "strongroom")
    {
        _unit = unit;
        Put($"usr/lib/systemd/system/{(unit.Split('@') is [var template, _] ? template + "@" : unit)}.service", Packaged);
    }

    public string Root => _root.Path;

    public void Dispose() => _root.Dispose();

    /// <summary>Returns the unit of a main process that systemd starts now.</summary>
    public OwnUnit Start() => new(_unit, UnitSettings.Read(_unit, Root), Root);

    /// <summary>Does what <c>systemctl edit</c> does, and returns the drop-in.</summary>
    public string Edit(string settings) => Put($"etc/systemd/system/{_unit}.service.d/override.conf", $"[Service]\n{settings}\n");

    public string Put(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root[path])!);
        File.WriteAllText(_root[path], text);
        return _root[path];
    }
}
