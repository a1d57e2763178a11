using System.Formats.Cbor;
using Strongroom.Hsm.Cluster;
using Strongroom.Store;
using Strongroom.Store.Anchors;
using Strongroom.Store.Heads;
using Module = Strongroom.Hsm.Module;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Stops lost HSMs that return but can't reach the recovered cluster. The recovered HSM signs <c>[cluster, its id, epoch]</c>, and all HSMs put that
/// notice in front of their tickets: <c>0xFE, its length, the notice, the sealed ticket</c>. Clients show their ticket to each HSM.
/// </summary>
internal sealed class RecoveryNotice(string cluster, Module module, Anchor anchor, ForkGuard guard)
{
    private const string Record = "recovery-notice";
    private const string Kind = "recovery";

    // A sealed ticket is a CBOR array, which never begins with this byte.
    private const byte Mark = 0xFE;

    /// <summary>Returns the sealed part of a ticket that a client has shown.</summary>
    public static ReadOnlyMemory<byte> SealedPartOf(ReadOnlyMemory<byte> ticket) => ticket[GetSealedPartOffset(ticket.Span)..];

    /// <summary>Stores the notice for all HSMs of the cluster, unless it is up to date. Only the recovered HSM calls this.</summary>
    /// <exception cref="StoreException">The notice was not stored.</exception>
    public async Task PublishAsync(string hsm, HardwareIdentity identity, CancellationToken cancel)
    {
        var version = module.SharedRecords.Read().Version;
        var epoch = module.Position.Epoch;
        if (Verify(module.SharedRecords.Find(Record), afterEpoch: 0) == (hsm, epoch))
        {
            return;
        }

        var writer = new CborWriter(CborConformanceMode.Canonical);
        writer.WriteStartArray(3);
        writer.WriteTextString(cluster);
        writer.WriteTextString(hsm);
        writer.WriteUInt64(epoch);
        writer.WriteEndArray();
        var notice = new SharedRecord(Record, SignedStatement.Write(identity, Kind, writer.Encode()));
        var newVersion = await module.SharedRecords.WriteAsync(version, notice, cancel);
        if (!newVersion.IsOk || newVersion.Value == 0) // 0: another write came first.
        {
            throw new StoreException("the notice of the recovery is not stored yet");
        }
    }

    /// <summary>Puts the notice in front of a ticket, if there is a notice whose length fits into one byte.</summary>
    public ReadOnlyMemory<byte> AddTo(ReadOnlyMemory<byte> ticket) =>
        module.SharedRecords.Find(Record) is { Length: > 0 and <= byte.MaxValue } notice
            ? (byte[])[Mark, (byte)notice.Length, .. notice.Span, .. ticket.Span]
            : ticket;

    /// <summary>Stops this HSM, also after restarts, if the ticket proves that a member continues the cluster in another store.</summary>
    public async ValueTask StopIfSupersededAsync(ReadOnlyMemory<byte> ticket, CancellationToken cancel)
    {
        var end = GetSealedPartOffset(ticket.Span);
        var notice = end > 0 ? ticket[2..end] : default; // The notice follows the mark and the length byte.
        if (Verify(notice, afterEpoch: module.Position.Epoch) is not (string survivor, ulong epoch))
        {
            return;
        }

        // This HSM may just be behind, so it reads the store before it decides.
        if (await module.FindStoreTroubleAsync(cancel) is not null || module.Newest.Position.Epoch >= epoch)
        {
            return;
        }

        var recovered = new HeadPosition(epoch, Sequence: 0);
        try
        {
            anchor.Remember(recovered, default(HeadHash));
        }
        finally
        {
            guard.Stop(
                new WitnessedHead(survivor, new HeadId(recovered, Hash: default)),
                $"{survivor} has recovered {cluster} without this HSM, as a client's ticket proves. Erase this machine"
            );
        }
    }

    // A ticket can begin with a two-byte header (Mark and a length) and a notice. Returns where they end, or 0.
    private static int GetSealedPartOffset(ReadOnlySpan<byte> ticket) => ticket is [Mark, var length, ..] && ticket.Length >= length + 2 ? length + 2 : 0;

    // Returns the notice's signer and epoch. Null if the notice is invalid, or its epoch is not after afterEpoch.
    // The signer must be a present member. Otherwise a client or a removed machine could stop the cluster.
    private (string Hsm, ulong Epoch)? Verify(ReadOnlyMemory<byte> notice, ulong afterEpoch)
    {
        if (notice.IsEmpty)
        {
            return null;
        }

        try
        {
            var (content, signature) = SignedStatement.Read(notice);
            var reader = new CborReader(content, CborConformanceMode.Canonical);
            reader.ReadStartArray();
            var namedCluster = reader.ReadTextString();
            var hsm = reader.ReadTextString();
            var epoch = reader.ReadUInt64();
            if (namedCluster != cluster || epoch <= afterEpoch || module.Membership.Members.FirstOrDefault(member => member.Hsm == hsm) is not { } signer)
            {
                return null;
            }

            SignedStatement.RequireSignature(signer.IdentityKey.Span, Kind, content, signature);
            return (hsm, epoch);
        }
        catch (Exception forged) when (forged is IdentityException or CborContentException or InvalidOperationException or OverflowException)
        {
            return null;
        }
    }
}
