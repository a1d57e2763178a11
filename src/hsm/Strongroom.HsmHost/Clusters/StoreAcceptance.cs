using System.Formats.Cbor;
using System.Globalization;
using Strongroom.Audit;
using Strongroom.Hsm;
using Strongroom.Hsm.Authentication;
using Strongroom.Hsm.Membership;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Commits;
using Strongroom.Store.Sealing;

namespace Strongroom.HsmHost.Clusters;

/// <summary>
/// The admins' decision to use a store that is not what this HSM remembers. This class checks the admins, stores the decision until it is
/// carried out, and detects whether admins have made the decision on another HSM.
/// </summary>
internal sealed class StoreAcceptance(StateDirectory state, RootKey root)
{
    public const string Item = "acceptance.sealed";

    /// <summary>The limit keeps a forged backup from using up the numbers.</summary>
    public const ulong MaxSkippedEpoch = 1_000_000;

    private const string SkippedItem = "skipped-epochs";

    /// <summary>The highest epoch that other backups of the restored cluster have; 0 if none is known.</summary>
    public ulong LastSkippedEpoch =>
        ulong.TryParse(state.ReadText(SkippedItem), CultureInfo.InvariantCulture, out var last) ? Math.Min(last, MaxSkippedEpoch) : 0;

    public void SkipEpochs(ulong last) => state.WriteText(SkippedItem, Math.Max(last, LastSkippedEpoch).ToString(CultureInfo.InvariantCulture));

    /// <summary>
    /// Checks whether enough admins accept the store. Writes nothing. The credentials are checked against the users in
    /// the store that is being accepted, although that store does not match this HSM's anchor.
    /// </summary>
    public async Task<Outcome> ProveAdminsAsync(
        Acceptance asked,
        bool waivesFipsProvider,
        IReadOnlyList<AdminCredential> credentials,
        TimeProvider clock,
        CancellationToken cancel
    )
    {
        using var identity = ClusterIdentity.Open(state, root);
        var statement = asked.Statement(identity.Cluster) + (waivesFipsProvider ? ", and waive the FIPS provider" : "");
        var lacksFipsProvider = !waivesFipsProvider && FipsModule.Loaded is null;
        return await Module.ProveAdminsAsync(OpenStoreAsync, credentials, statement, clock, cancel, lacksFipsProvider: lacksFipsProvider);

        Task<SealedStore> OpenStoreAsync(IRecordConsumer consumer, CancellationToken token) =>
            AnchoredStore.OpenAsync(state, root, identity, consumer, asked, prepare: (_, _) => Task.FromResult(HeadsOfOthers()), token);

        WitnessedHead[] HeadsOfOthers() => Array.FindAll(new ForkFiles(state.Path).Missing, missing => !missing.IsOwn);
    }

    /// <summary>Stores the admins' decision. It is carried out when the store is opened next, even after a crash.</summary>
    public void Save(Decision decision)
    {
        var cbor = new CborWriter(CborConformanceMode.Canonical);
        cbor.WriteStartArray(3);
        cbor.WriteByteString(decision.Accepted.Encode());
        cbor.WriteTextString(decision.Admins);
        cbor.WriteBoolean(decision.WaivesFipsProvider);
        cbor.WriteEndArray();
        state.WriteSealed(root, Item, cbor.Encode());
    }

    /// <summary>Returns the decision that is still to be carried out, or null.</summary>
    public Decision? Read()
    {
        if (!state.Has(Item))
        {
            return null;
        }

        using var item = state.ReadSealed(root, Item);
        try
        {
            var reader = new CborReader(item.Span.ToArray(), CborConformanceMode.Canonical);
            var hasWaiver = reader.ReadStartArray() > 2; // An older format lacks that field.
            return new Decision(Acceptance.Parse(reader.ReadByteString()), reader.ReadTextString(), hasWaiver && reader.ReadBoolean());
        }
        catch (Exception e) when (e is FormatException or CborContentException or InvalidOperationException)
        {
            throw new StateException($"{state.File(Item)} has the format of another version: {e.Message}", e);
        }
    }

    /// <summary>Removes a decision that does not apply to the current store.</summary>
    public void Forget() => state.Remove(Item);

    /// <summary>
    /// Logs that the admins' decision was carried out, and then deletes the stored decision.
    /// If the process ends in between, the next start calls this method again.
    /// </summary>
    public async Task RecordAsync(Module module, Acceptance accepted, string admins)
    {
        if (module.Position.Epoch <= LastEpochBefore(accepted))
        {
            state.Remove(Item); // No new epoch has begun, so the decision was not needed.
            return;
        }

        if (state.ReadText(ClusterIdentity.RestoredItem) is { Length: > 0 } restored)
        {
            await module.Audit.RecordAsync(AuditOperation.RestoreEnd, restored);
        }

        await module.Audit.RecordAsync(AuditOperation.AdvanceEpoch, $"epoch {module.Position.Epoch}");
        var previous = accepted switch
        {
            { IsOfBackup: true } => "a restored backup",
            { IsDiskRollback: true } => "a rollback of the disk",
            _ => $"the anchor at {accepted.Anchor}",
        };
        foreach (var admin in admins.Split(", "))
        {
            // Write one event for each admin, because the text of an event has a maximum length.
            await module.Audit.RecordAsync(AuditOperation.AcceptStore, $"by {admin}: the store at {accepted.Head} after {previous}");
        }

        foreach (var path in accepted.DamagedPaths)
        {
            await module.Audit.RecordAsync(AuditOperation.AcceptStore, $"without the damaged record {path}");
        }

        state.Remove(RestoreClaim.Item, SkippedItem, Item, ClusterIdentity.RestoredItem);
    }

    /// <summary>
    /// Whether the store has a new epoch, and this HSM lacks that epoch's key. If this HSM has refused the store, a new
    /// epoch means that admins have accepted the store on another HSM.
    /// </summary>
    public async Task<bool> HasNewEpochAsync(CancellationToken cancel)
    {
        using var identity = ClusterIdentity.Open(state, root);
        try
        {
            await using var store = await new StoreLocation(state).OpenAsync(cancel);
            var membership = await StoredMembership.ReadAsync(store, identity.Keys, cancel);
            return membership.Epochs.Any(key => !identity.Keys.Has(key.Epoch));
        }
        catch (StoreException)
        {
            return false; // This can happen, for example, while somebody is replacing the store's files.
        }
    }

    /// <summary>Whether the store did not open because this HSM lacks the key of an epoch that another HSM began.</summary>
    public static bool IsOfUnknownEpoch(Exception? failed) =>
        failed is UnknownEpochException || (failed is not null && IsOfUnknownEpoch(failed.InnerException));

    /// <summary>Returns the newest epoch when the admins accepted the store. Opening it then begins a later epoch.</summary>
    public static ulong LastEpochBefore(Acceptance accepted) => Math.Max(accepted.Anchor.Epoch, accepted.Head.Epoch);

    /// <param name="WaivesFipsProvider">Whether the admins also turn the setting require-fips-provider off.</param>
    public sealed record Decision(Acceptance Accepted, string Admins, bool WaivesFipsProvider);
}
