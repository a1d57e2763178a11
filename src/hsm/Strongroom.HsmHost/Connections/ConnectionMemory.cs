using System.Buffers;
using Strongroom.HsmHost.Protocol;

namespace Strongroom.HsmHost.Connections;

/// <summary>The part of the memory quota for long frames (<see cref="FrameMemoryQuota"/>) that one connection uses.</summary>
internal sealed class ConnectionMemory(ServingHsm hsm, string host, ClientSocket connection, ConnectionDeadline deadline, CancellationToken stopping)
{
    // The quota for the long frame that is being read. It is returned when the reply has been sent. Only the reading loop uses this field.
    private int _frameQuota;

    /// <summary>How many bytes may be read before they are served. A frame with quota is read only to its end.</summary>
    public int ReadLimit => _frameQuota > 0 ? Frames.PrefixSize + _frameQuota : hsm.Limits.GetBatchBytes(connection) + Frames.PrefixSize;

    /// <summary>Waits for quota for the rest of a long frame. Reading and the time limit pause meanwhile.</summary>
    public async ValueTask ReserveForFrameAsync(ReadOnlySequence<byte> partialFrame)
    {
        if (_frameQuota > 0 || Frames.Announced(partialFrame) is not { } length || length <= hsm.Limits.SmallFrame)
        {
            return;
        }

        deadline.Disarm();
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, connection.Closed);
        await hsm.FrameMemoryQuota.TakeAsync(host, length, ending.Token);
        _frameQuota = length;
    }

    public void ReleaseFrameQuota()
    {
        ReleaseQuota(_frameQuota);
        _frameQuota = 0;
    }

    /// <summary>Waits for quota for a long reply to a short frame. A short reply needs no quota.</summary>
    /// <returns>The bytes to release after the reply is sent. Null if the connection ended first.</returns>
    public async ValueTask<int?> ReserveForReplyAsync(int bytes)
    {
        if (bytes <= hsm.Limits.SmallFrame)
        {
            return 0;
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, connection.Closed);
        try
        {
            await hsm.FrameMemoryQuota.TakeAsync(host, bytes, ending.Token);
            return bytes;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    public void ReleaseQuota(int bytes)
    {
        if (bytes > 0)
        {
            hsm.FrameMemoryQuota.Release(host, bytes);
        }
    }
}
