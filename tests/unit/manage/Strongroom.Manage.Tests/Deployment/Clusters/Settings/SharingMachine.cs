using System.Runtime.CompilerServices;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Settings;
using Strongroom.Deployment.Clusters.Settings.Merging;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Files;
using Strongroom.WebConsole;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

/// <summary>
/// A machine of a cluster. The control socket of its HSM is a link to that of a real HSM, which all machines of a test share. Its KMS is a fake: machines
/// with the same store have one KMS.
/// </summary>
internal sealed class SharingMachine : IRecordKeeper, IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly HsmId _hsm = HsmId.New();
    private readonly string _socket;
    private readonly StrongBox<RecordSet> _store;
    private readonly DeploymentRecords _records;

    public SharingMachine(TestHsm hsm, StrongBox<RecordSet> store)
    {
        (_socket, _store, Layout) = (Path.Combine(hsm.State, "control.sock"), store, new Layout(Directory.CreateDirectory(_folder["dir"]).FullName));
        _records = new EndpointFiles(Layout).Records;
        _records.Keeper = this;
        Settings = new(Layout, new SharedConsole(Layout));
        Directory.CreateDirectory(Path.Combine(Layout.Clusters, TestHsm.Cluster));
        Write($"hsms/{_hsm.Value}/cluster.sealed", "");
        EditHsm("");
        DeploymentFile.Change(Layout, deployment =>
            deployment with
            {
                Clusters = [new(TestHsm.Cluster, "FIPS", default)],
                Hsms = [new HsmRecord(_hsm.Value, TestHsm.Cluster, "127.0.0.1", "file", "a")],
            }
        );
        (IsCutOff, IsAlone) = (false, false);
    }

    public Layout Layout { get; }

    public SharedSettings Settings { get; }

    /// <summary>Whether neither its HSM nor its KMS answers.</summary>
    public bool IsCutOff
    {
        get;
        set
        {
            field = value;
            File.Delete(Layout.ControlSocket(_hsm));
            if (!value)
            {
                File.CreateSymbolicLink(Layout.ControlSocket(_hsm), _socket);
            }
        }
    }

    /// <summary>Whether its HSM knows of no other machine.</summary>
    public bool IsAlone
    {
        get;
        set
        {
            field = value;
            HsmPlace.Keep(Layout.Hsm(_hsm), value ? [] : [new(TestHsm.Hsm, "192.0.2.1", 2223, "b")]);
        }
    }

    /// <summary>What <c>status</c> reports a minute later.</summary>
    public Finding[] Findings => Settings.Check(DateTimeOffset.UtcNow.AddMinutes(1), _ => true);

    public string HsmSettings => Layout.HsmSettings(_hsm);

    public string this[string file] => Path.Combine(Layout.Root, file);

    public string Outside(string file) => _folder[file];

    public void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[file])!);
        File.WriteAllText(this[file], text);
    }

    public void EditHsm(string members)
    {
        File.WriteAllText(HsmSettings, $"{{{members}}}");
        if (File.Exists(Layout.ControlSocket(_hsm)))
        {
            StartHsm(TimeSpan.FromMinutes(-1));
        }
    }

    /// <summary>Pretends that the HSM has read hsm.json at a time, which is relative to now.</summary>
    public void StartHsm(TimeSpan when) => File.SetLastWriteTimeUtc(Layout.ControlSocket(_hsm), DateTime.UtcNow + when);

    /// <summary>Does what the servers do every second. The KMS serves if the machine has its settings or an endpoint.</summary>
    public SharedSetting[] Update()
    {
        var hasKms = Directory.Exists(this["kms"]) || Directory.Exists(this["console"]) || File.Exists(this["endpoint/endpoint.json"]);
        if (hasKms)
        {
            CopyRecords();
        }

        return Settings.Update(hasKms).Written;
    }

    public Task<CommitAnswer> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel)
    {
        if (!IsCutOff)
        {
            _store.Value = _store.Value!.Apply(writes);
            CopyRecords();
        }

        return Task.FromResult(IsCutOff ? new CommitAnswer(CommitOutcome.Away, "cut off") : new(CommitOutcome.Committed));
    }

    public void Dispose() => _folder.Dispose();

    /// <summary>Gives this machine the KMS's records, without merging them.</summary>
    public void CopyRecords() => _records.Update(local => local with { Committed = _store.Value!, Home = RecordHome.SharedKms, Revision = 1 });
}
