using Strongroom.Aws.Records;

namespace Strongroom.Kms.Machines;

/// <summary>Knows which KMS servers share the records with this one, and which releases they run.</summary>
internal sealed class EnrolledServers(RecordStore store, DeploymentRecords records, IMachine? machine)
{
    // Written by one RefreshAsync at a time, read by all threads.
    private volatile RecordHome _home = store.IsShared ? RecordHome.SharedKms : RecordHome.OwnKms;
    private volatile string[] _servers = [];

    /// <summary>The home that this machine's copy of the records must name.</summary>
    public RecordHome Home => _home;

    /// <summary>Names the enrolled servers that were ready for the import, but have not done their part. Null if there are none.</summary>
    public string? Trouble =>
        _servers.Where(name => Stored.Find(Receipt.AwaitedImports, name) is not null).ToArray() is [_, ..] late
            ? $"the tokens and secrets of {string.Join(", ", late)} are not imported yet, so no other machine or backup has them. Start each of these servers, or withdraw a lost one with `strongroom kms server delete`"
            : null;

    private RecordSet Stored => store.State.Deployment.Records;

    private IEnumerable<string> Others => _servers.Where(server => server != machine?.Server);

    public bool AnyIsBefore(Version release) => ServerVersion.AnyIsBefore(release, Stored, Others);

    public void RequireUpgraded() => ServerVersion.RequireUpgraded(Stored, Others);

    public void RequireReadable(RecordSet before, RecordWrite[] writes) => ServerVersion.RequireReadable(before, writes, Others);

    /// <summary>Reads the list of enrolled servers again, and decides whether this server shares the records.</summary>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        if (machine is null || !store.IsShared)
        {
            return;
        }

        var servers = await machine.ListServersAsync(cancel); // Null if no HSM answers. Then the last state applies.
        _servers = servers ?? _servers;
        var isAlone = !machine.HasOtherMachines && (servers is null ? WasAlone() : servers.Length <= 1);
        _home = isAlone ? RecordHome.OwnKms : RecordHome.SharedKms;

        bool WasAlone() => records.TryReadLocal()?.Home == RecordHome.OwnKms;
    }
}
