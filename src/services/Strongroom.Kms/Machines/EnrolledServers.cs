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

    /// <summary>The names of all enrolled servers. Empty if no HSM has listed them yet, or if the store is not shared.</summary>
    public string[] Names => _servers;

    /// <summary>Names the enrolled servers whose import is still awaited. Null if there are none.</summary>
    public string? Trouble =>
        _servers.Where(name => Stored.Find(Receipt.AwaitedImports, name) is not null).ToArray() is [_, ..] late
            ? $"the tokens and secrets of {string.Join(", ", late)} are not imported yet, so no other machine or backup has them. Start each of these servers, or withdraw a lost one with `strongroom kms server delete`"
            : null;

    private RecordSet Stored => store.State.Deployment.Records;

    /// <summary>Whether each other enrolled server last started with this release or a later one. False if that is not known.</summary>
    public bool AllRun(Version release)
    {
        bool HasRun(string server) => Version.TryParse(Stored.Find(ServerVersion.Kind, server)?.Version, out var version) && version >= release;
        return machine is null || !store.IsShared || (_servers is [_, ..] servers && servers.Except([machine.Server]).All(HasRun));
    }

    /// <summary>Throws if a machine runs a release that is too old. A stopped or lost one does not count.</summary>
    public async Task RequireNoneOutdatedAsync(CancellationToken cancel)
    {
        // Asking a lost machine takes seconds, so the records are checked first.
        if (machine is not null && !AllRun(ServerVersion.Oldest) && await machine.ListOutdatedAsync(cancel) is [_, ..] outdated)
        {
            throw new KmsObstacleException(
                KmsObstacle.Other,
                $"it does not start beside a release before {ServerVersion.Oldest}. Run `strongroom stop` on {string.Join(", ", outdated)}, and upgrade there"
            );
        }
    }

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
