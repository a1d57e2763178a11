using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

/// <summary>A machine with scripted HSMs of one cluster. They have the same shared records.</summary>
internal sealed class ScriptedHsms : IAsyncDisposable
{
    public const string Remote = "hsm-zzzzzzzzzzz";

    private readonly List<ScriptedHsmSocket> _all = [];
    private ulong _version = 1;

    public MachineFolder Folder { get; } = new();

    public Layout Layout => Folder.Layout;

    public DeployedCluster Cluster => Folder.Cluster;

    public string Printed => string.Join('\n', Folder.Reports.Select(report => report.Text));

    public RecordSet Stored { get; private set; } = RecordSet.Empty;

    public void Store(RecordSet records)
    {
        Stored = records;
        _version++;
    }

    public ScriptedHsmSocket Add(string root = "file")
    {
        var store = Folder.PathOf("store.db");
        var deployed = Folder.AddHsm(root: root, json: $$"""{"address":"127.0.0.1","store":"{{store}}"}""");
        Directory.CreateDirectory(Layout.Cluster(Cluster.Id));
        File.WriteAllText(Path.Combine(Layout.Hsm(deployed.Id), "cluster.sealed"), "");
        File.WriteAllText(Layout.RootKey(deployed.Id), "key");
        var hsm = new ScriptedHsmSocket(deployed, Folder.PathOf($"{_all.Count}.sock"), Layout.ControlSocket(deployed.Id));
        _all.Add(hsm);
        hsm.On<ReadSharedRecordsRequest, ReadSharedRecordsReply>(_ =>
            new("", _version, 0, [.. RecordSet.Empty.WritesTo(Stored).Select(write => new WireSharedRecord(write.Path, write.Content))], false)
        );
        hsm.On<WriteSharedRecordRequest, WriteSharedRecordReply>(Write);
        return hsm;
    }

    /// <summary>Call this before the product ends an HSM. It would end the process that listens, which runs the tests.</summary>
    public void Stop(string hsm) => _all.Find(one => one.Name == hsm)?.Stop();

    /// <summary>Makes the first HSM know one on another machine. Without the cluster's certificate, nobody connects to it.</summary>
    public void AddRemote() => HsmPlace.Keep(Layout.Hsm(_all[0].Deployed.Id), [new(Remote, "127.0.0.9", 2223, "b")]);

    public async ValueTask DisposeAsync()
    {
        foreach (var hsm in _all)
        {
            await hsm.DisposeAsync();
        }

        Folder.Dispose();
    }

    private WriteSharedRecordReply Write(WriteSharedRecordRequest request)
    {
        if (request.Version != _version)
        {
            return new(0);
        }

        Store(Stored.Apply([new RecordWrite(request.Record.Name, request.Record.Content.IsEmpty ? null : request.Record.Content.ToArray())]));
        return new(_version);
    }
}
