using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Servers.ControlPlane;
using Strongroom.Kms.Machines;
using Strongroom.Store.Anchors;

namespace Strongroom.ServiceHost.KmsHosting;

/// <summary>Tells a KMS server about its machine.</summary>
internal sealed class ServersMachine(ControlPlaneClient control, string server) : IMachine
{
    // The kinds of records that `endpoint enable` writes.
    private static readonly string[] KindsOfNewEndpoint = ["accounts", "users", SessionKey.Kind.Folder, Setting.Kind.Folder];

    public string Server => server;

    public bool HasOtherMachines => control.Ask(ControlRequests.HasOtherMachines);

    public Task<string[]?> ListServersAsync(CancellationToken cancel) => control.AskAsync(ControlRequests.ListKmsServers, cancel);

    public async Task<WitnessedHead[]> ListHeadsAsync(CancellationToken cancel) =>
        WitnessedHead.Parse(await TryListAsync(ControlRequests.ListKmsHeads, cancel));

    public async Task<bool> HasForkedHsmAsync(CancellationToken cancel) => await TryListAsync(ControlRequests.ListForkedHsms, cancel) is not [];

    public Task<string[]> ListOutdatedAsync(CancellationToken cancel) => TryListAsync(ControlRequests.ListOutdatedMachines, cancel);

    public RecordSet KeepSecrets(RecordSet stored, RecordSet copy)
    {
        if (stored.HasSameRecords(VaultSecret.Kind, copy))
        {
            return stored;
        }

        var storedCiphertexts = stored.All(VaultSecret.Kind).Select(secret => secret.Ciphertext).ToHashSet();
        var withDataKey = copy.All(VaultSecret.Kind).Where(secret => secret.Ciphertext is not null);
        var missing = withDataKey.Where(secret => !storedCiphertexts.Contains(secret.Ciphertext));
        return missing.Aggregate(stored, Add);

        // If another data key has taken the name since the store was rolled back, add "-earlier" until it is free.
        static RecordSet Add(RecordSet all, VaultSecret secret) =>
            all.Find(VaultSecret.Kind, VaultSecret.Kind.NameOf(secret)) is { Ciphertext: not null }
                ? Add(all, secret with { Machine = secret.Machine + "-earlier" })
                : all.With(VaultSecret.Kind, secret);
    }

    public bool IsUnused(RecordSet records) =>
        records.Identities() is { Accounts: [var account], Users: [{ Name: EndpointFiles.Administrator }] }
        && records.Folders.All(KindsOfNewEndpoint.Contains)
        && !control.Ask(ControlRequests.OwnsClusters, account);

    private async Task<string[]> TryListAsync(ControlRequest<string, string[]> request, CancellationToken cancel)
    {
        try
        {
            return await control.AskAsync(request, cancel);
        }
        catch (Deployment.RefusalException)
        {
            return []; // The KMS serves without the control plane, and soon asks again.
        }
    }
}
