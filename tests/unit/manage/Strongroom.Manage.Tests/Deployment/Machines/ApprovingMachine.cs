using System.Net;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>Another folder for the machine a of a <see cref="ScriptedCluster"/>. Its HSM is scripted, so a test decides what admins have approved.</summary>
internal sealed class ApprovingMachine : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    public ApprovingMachine(ScriptedCluster cluster)
    {
        Folder.Save(cluster.Folder.Cluster);
        List.Files.CreateIdentity("a", IPAddress.Parse(cluster.All[0].Address));
        Control = _hsms.Add();
        Control.On<OpenRequestRequest, OpenRequestReply>(Open);
        List.SaveAndTrust(List.Change(_ => cluster.All));
    }

    public ScriptedHsmSocket Control { get; }

    public MachineFolder Folder => _hsms.Folder;

    public Layout Layout => _hsms.Layout;

    public MachineList List => Folder.List;

    /// <summary>The operations of the open requests, the oldest first.</summary>
    public List<string> Opened { get; } = [];

    /// <summary>The quorums for which requests were opened.</summary>
    public HashSet<QuorumService> Services { get; } = [];

    /// <summary>The state of every open request.</summary>
    public WirePendingRequest Request { get; set; } = new(7, "id", 0, "", "", "", "", 0, false);

    /// <summary>Lets the real HSM answer this machine's clients.</summary>
    public async Task ServeClientsAsync(TestHsm real)
    {
        await using var control = new ControlClient(Path.Combine(real.State, "control.sock"));
        var certificates = await control.GetCertificatesAsync(TestContext.Current.CancellationToken);
        Control.On<GetCertificatesRequest, GetCertificatesReply>(_ => certificates);
        Control.Report = Control.Report with { Address = $"{real.EndPoint}" };
        HsmRecord moved = Control.Deployed with { Address = $"{real.EndPoint.Address}" };
        HsmSettings.WriteAddress(Layout, moved.Id, real.EndPoint.Address);
        DeploymentFile.Change(Layout, all => all with { Hsms = [moved] });
    }

    /// <summary>Changes the list of machines as another machine would, without a call to this one's HSM.</summary>
    public void Store(Machine machine) => _hsms.Store(_hsms.Stored.With(Machine.Kind, machine));

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    private OpenRequestReply Open(OpenRequestRequest asked)
    {
        if (asked.Create && !Opened.Contains(asked.Acts))
        {
            Opened.Add(asked.Acts);
            Services.Add((QuorumService)asked.Service);
        }

        return new(Opened.Contains(asked.Acts) ? [Request with { Acts = asked.Acts }] : []);
    }
}
