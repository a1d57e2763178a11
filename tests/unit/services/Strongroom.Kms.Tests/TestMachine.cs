using Strongroom.Aws.Records;
using Strongroom.Kms.Machines;
using Strongroom.Store.Anchors;

namespace Strongroom.Kms.Tests;

/// <summary>A machine whose answers a test sets.</summary>
internal sealed class TestMachine(string server) : IMachine
{
    public string Server => server;

    public bool HasOtherMachines { get; set; }

    public string[] Servers { get; set; } = [server];

    public string[] Outdated { get; set; } = [];

    public Task<string[]?> ListServersAsync(CancellationToken cancel) => Task.FromResult<string[]?>(Servers);

    public WitnessedHead[] Heads { get; set; } = [];

    public Task<WitnessedHead[]> ListHeadsAsync(CancellationToken cancel) => Task.FromResult(Heads);

    public Task<bool> HasForkedHsmAsync(CancellationToken cancel) => Task.FromResult(false);

    public Task<string[]> ListOutdatedAsync(CancellationToken cancel) => Task.FromResult(Outdated);

    public RecordSet KeepSecrets(RecordSet stored, RecordSet copy) => stored;

    public bool IsUnused(RecordSet own) => false;
}
