using System.Text.Json;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Manage.Tests.Deployment.Machines.Etcd;

namespace Strongroom.Manage.Tests.Deployment.Machines;

/// <summary>The machine a of a cluster. A real HSM stores the list of machines. The members of etcd and the ports of all machines are scripted.</summary>
internal sealed class ScriptedCluster : IAsyncDisposable
{
    private readonly Dictionary<string, ScriptedPort> _ports = [];

    /// <param name="states">See <see cref="ScriptedMembers"/>.</param>
    public ScriptedCluster(TestHsm hsm, string states)
    {
        Members = new(states);
        for (var at = 0; at < All.Length; at++)
        {
            OpenPort(at);
        }

        Folder.Save(new DeployedCluster(TestHsm.Cluster, "FIPS", default));
        Folder.AddMember(All[0].Address);
        Folder.AddMemberData();
        var own = Folder.AddHsm();
        Link(Layout, own, hsm);
        All[0] = All[0] with { Hsms = [own.Hsm] };
        new ClusterRecords(Layout, TestHsm.Cluster).Change(_ => RecordSet.Empty);
        List.Change(_ => All);
        Trust(All);
        MemberView.Simulated = Members;
    }

    public static MachineState Serving => new("0.11.0", MachineState.Active, "ok", "", false, null, false);

    public MachineFolder Folder { get; } = new();

    public ScriptedMembers Members { get; }

    public Machine[] All => Members.All;

    public Layout Layout => Folder.Layout;

    public MachineList List => Folder.List;

    /// <summary>Lets the real HSM answer for an HSM of a deployment.</summary>
    public static void Link(Layout layout, HsmRecord own, TestHsm hsm)
    {
        File.WriteAllText(Path.Combine(layout.Hsm(own.Id), "cluster.sealed"), "");
        File.CreateSymbolicLink(layout.ControlSocket(own.Id), Path.Combine(hsm.State, "control.sock"));
    }

    /// <summary>Sets the state that a machine reports. With null, it reports none.</summary>
    public void Report(string name, MachineState? state) =>
        _ports[name].Answer = state is null ? (503, "away") : (200, JsonSerializer.Serialize(state, MachineJson.Default.MachineState));

    public int CountCallsTo(string name) => _ports[name].Requests.Count;

    /// <summary>Makes a machine answer each call with this JSON.</summary>
    public void Answer(string name, string json) => _ports[name].Answer = (200, json);

    /// <summary>Pretends that all members have restarted with the certificates of these machines, and returns the state that they report.</summary>
    public MachineState Trust(Machine[] machines)
    {
        List.SaveAndTrust(machines);
        List.Files.SaveLoadedTrustHash(MachineList.CertificatesOf(machines));
        var state = Serving with { Trust = List.Files.LoadedTrustHash };
        Array.ForEach(All, machine => Report(machine.Name, state));
        return state;
    }

    public async ValueTask DisposeAsync()
    {
        MemberView.Simulated = null;
        foreach (var port in _ports.Values)
        {
            await port.DisposeAsync();
        }

        Members.Dispose();
        Folder.Dispose();
    }

    private void OpenPort(int at)
    {
        var named = All[at];
        var address = HsmAddress.Choose(new HashSet<string>(), MachinePort.Port);
        var (key, certificate) = MemberFiles.GenerateIdentity(named.Name, address);
        var machine = named with { Address = $"{address}", Certificate = certificate };
        All[at] = machine;
        _ports[machine.Name] = new(address, MachinePort.Port, certificate, key);
        if (Members.Answers.Remove(named.EtcdAddress, out var status))
        {
            Members.Answers[machine.EtcdAddress] = status;
        }

        if (Members.CutOff.Remove(named.EtcdAddress))
        {
            Members.CutOff.Add(machine.EtcdAddress);
        }

        var listed = Members.Listed.FindIndex(member => member.Name == machine.Name);
        if (listed >= 0)
        {
            Members.Listed[listed] = Members.Listed[listed] with { PeerUrl = machine.PeerUrl };
        }
    }
}

/// <summary>These tests share an HSM. They replace etcd for the whole process, so no other test may run beside them.</summary>
[CollectionDefinition(nameof(ScriptedClusters), DisableParallelization = true)]
public sealed class ScriptedClusters : ICollectionFixture<TestHsm>;
