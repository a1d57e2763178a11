using System.Runtime.CompilerServices;
using Strongroom.Aws.Records;
using Strongroom.Deployment;
using Strongroom.Deployment.Endpoint;
using Strongroom.Deployment.Sharing;
using Strongroom.Deployment.Status;
using Strongroom.WebConsole;

namespace Strongroom.Manage.Tests.Deployment.Sharing;

/// <summary>A machine whose KMS is a fake. Machines with the same store are one deployment.</summary>
internal sealed class SharingMachine : IRecordKeeper, IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly StrongBox<RecordSet> _store;
    private readonly DeploymentRecords _records;

    public SharingMachine(StrongBox<RecordSet> store)
    {
        (_store, Layout) = (store, new Layout(_folder.Path));
        _records = new EndpointFiles(Layout).Records;
        _records.Keeper = this;
        Settings = new(Layout, new SharedConsole(Layout));
        CopyRecords();
    }

    public Layout Layout { get; }

    public SharedSettings Settings { get; }

    public bool IsCutOff { get; set; }

    /// <summary>What <c>status</c> reports a minute later.</summary>
    public DoctorFinding[] Findings => Settings.Check(DateTimeOffset.UtcNow.AddMinutes(1));

    public string this[string file] => Path.Combine(Layout.Root, file);

    public void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[file])!);
        File.WriteAllText(this[file], text);
    }

    /// <summary>Does what the servers do every second.</summary>
    public SharedSetting[] Update()
    {
        CopyRecords();
        return Settings.Update().Written;
    }

    public void CopyRecords() => _records.Update(local => local with { Committed = _store.Value!, Home = RecordHome.SharedKms, Revision = 1 });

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
}
