using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;
using Strongroom.HsmHost.Clusters;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

/// <summary>Writes an ordinary backup from a copy of the store that this HSM does not serve. Without a module, it can verify only the cluster's records.</summary>
internal sealed class CopyBackup(StateDirectory state, RootKey root, RootOfTrust trust, TimeProvider clock)
{
    public async Task WriteAsync(string path, StoreLocation location, KmsSource kms, CancellationToken cancel)
    {
        using var identity = ClusterIdentity.Open(state, root);
        using var tokenKeys = new TokenKeyItem(state, root).Read();
        await using var store = await location.OpenAsync(cancel);
        var mode = await Module.PeekModeAsync(store, identity.Keys, cancel) == ClusterMode.Fips ? "FIPS" : "NON_FIPS";
        var (openedBy, opener) = trust.ExportOpener();
        var header = new BackupHeader(identity.Cluster.Value, state.Hsm.Hsm, mode, openedBy, clock.GetUtcNow()) { HasTokenKeys = true, HasKms = kms.HasKms };

        using var seal = BackupSeal.Generate(root, header, opener, out var sealedKey);
        using var writer = new BackupWriter(path, header, opener, sealedKey, seal);
        identity.Export(writer.WriteItem);
        writer.WriteItem(BackupReader.TokenKeys, tokenKeys is null ? [] : tokenKeys.Span);
        await kms.WriteAsync(writer, cancel);
        await StoreCopy.ReadAsync(store, page => Task.Run(() => writer.WriteRecords(page, BackupSeal.Page), cancel), cancel);

        using var reader = BackupReader.Open(writer.Finish());
        await StoreCopy.VerifyAsync(reader.ReadAsync(seal, BackupSeal.Page, cancel), identity.Keys, cancel);
        writer.Keep();
    }
}
