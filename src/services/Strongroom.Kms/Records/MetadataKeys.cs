using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Strongroom.Client;
using Strongroom.Crypto;
using Strongroom.Kms.HsmCalls;
using Strongroom.Store;
using Strongroom.Store.Sealing;
using Strongroom.Wire;

namespace Strongroom.Kms.Records;

/// <summary>The keys that encrypt the KMS's records, by epoch. The server gets them from the HSMs, and keeps them only in memory.</summary>
internal sealed class MetadataKeys : IDisposable
{
    private const int EntrySize = sizeof(ulong) + ClusterKeys.KeyLength;

    private readonly KeyFleet _fleet;
    private readonly Lock _adding = new();

    /// <param name="first">The key of epoch 1. This object becomes its owner.</param>
    /// <param name="stop">Cancels the requests for keys that the store needs.</param>
    public MetadataKeys(KeyFleet fleet, string cluster, SecretBuffer first, CancellationToken stop)
    {
        _fleet = fleet;

        // Another server may use a new key first. The thread that reads its commit must wait for that key.
        Keys = new ClusterKeys(new StoreClusterId(cluster)) { FetchMissing = epoch => FetchAsync(epoch, stop).GetAwaiter().GetResult() };
        Keys.Add(1, first);
    }

    public ClusterKeys Keys { get; }

    /// <summary>Fetches the metadata keys up to an epoch. The newest key encrypts all later changes.</summary>
    /// <remarks>Does nothing if the HSMs lack that epoch.</remarks>
    /// <exception cref="StoreException">The HSMs refuse this server, or can't be reached.</exception>
    public async Task FetchAsync(ulong epoch, CancellationToken cancel)
    {
        if (epoch <= Keys.CurrentEpoch)
        {
            return;
        }

        try
        {
            var reply = await _fleet.Hsms.CallAsync<GetMetadataKeysRequest, GetMetadataKeysReply>(new(epoch), cancel);
            Add(epoch, reply.Keys.Span);
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(reply.Keys).Span);
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException)
        {
            throw new StoreException($"it can't get metadata key {epoch}: {failed.Message}", failed);
        }
    }

    public void Dispose() => Keys.Dispose();

    // Each entry is an epoch and its key. Nothing is added unless the last entry has the newest epoch.
    private void Add(ulong newest, ReadOnlySpan<byte> entries)
    {
        if (entries.Length < EntrySize || BinaryPrimitives.ReadUInt64BigEndian(entries[^EntrySize..]) != newest)
        {
            return;
        }

        lock (_adding)
        {
            for (; !entries.IsEmpty; entries = entries[EntrySize..])
            {
                var epoch = BinaryPrimitives.ReadUInt64BigEndian(entries);
                if (!Keys.Has(epoch))
                {
                    Keys.Add(epoch, SecretBuffer.CopyOf(entries[sizeof(ulong)..EntrySize]));
                }
            }
        }
    }
}
