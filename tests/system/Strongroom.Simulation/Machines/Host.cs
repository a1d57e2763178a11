using System.Diagnostics.CodeAnalysis;
using System.Net;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Files;

namespace Strongroom.Simulation.Machines;

/// <summary>One machine of a site, with the connections of the programs that use it.</summary>
[SuppressMessage("Design", "CA1001", Justification = "DisconnectAsync disposes the client.")]
internal sealed class Host(Site site, string root, IMachine machine)
{
    private HttpClient? _http;

    public string Name { get; } = Path.GetFileName(root);

    /// <summary>Where the other machines reach it. Only stories with several machines use it.</summary>
    public IPAddress Address { get; } = HsmAddress.Choose(new HashSet<string>());

    /// <summary>A new one each time, because each has its own view of the deployment's records, as a process has.</summary>
    public Layout Layout => new(root);

    public IMachine Machine => machine;

    public bool IsStopped { get; set; }

    /// <summary>Whether it can't reach the shared store. Clients and the other machines still reach it.</summary>
    public bool IsCutOff { get; set; }

    public HsmPrograms Programs { get; } = new(site);

    public KmipDatabase Kmip { get; } = new(site);

    public HttpClient Http => _http ??= new(PrivateCa.Handler(new EndpointFiles(Layout).Authority));

    public async Task DisconnectAsync()
    {
        await Programs.DisconnectAsync();
        Interlocked.Exchange(ref _http, null)?.Dispose();
        Kmip.Disconnect();
    }
}
