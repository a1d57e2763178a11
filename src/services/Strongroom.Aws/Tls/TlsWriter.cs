using System.IO.Pipelines;
using System.Security.Cryptography;
using Strongroom.Aws.Serving;
using Strongroom.Tls;

namespace Strongroom.Aws.Tls;

/// <summary>Encrypts a connection's output, and clears the plaintext. After a failure of TLS, it drops all output, and FlushAsync returns IsCompleted.</summary>
/// <param name="shouldYield">See <see cref="Stages"/>.</param>
internal sealed class TlsWriter(TlsSession session, PipeWriter network, Func<bool> shouldYield) : PipeWriter
{
    private const int MaxRecord = 16 * 1024;

    // Pinned, so that the garbage collector makes no copies.
    private byte[] _plain = GC.AllocateArray<byte>(4096, pinned: true);
    private int _length;
    private bool _hasEnded;

    // Whether the output since the last flush did not fit into the buffer.
    private bool _hasOverflowed;

    // The deferred flush of a short output. While it runs, no other code may write to the network.
    private Task<FlushResult> _deferredFlush = Task.FromResult<FlushResult>(default);

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_plain.Length - _length < Math.Max(sizeHint, 1))
        {
            _hasOverflowed = true;
            Encrypt();
            _plain = sizeHint > _plain.Length ? GC.AllocateArray<byte>(sizeHint, pinned: true) : _plain;
        }

        return _plain.AsMemory(_length);
    }

    public override void Advance(int bytes) => _length += bytes;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        Encrypt();
        if (_hasEnded)
        {
            return new(new FlushResult(isCanceled: false, isCompleted: true));
        }

        if (!_deferredFlush.IsCompletedSuccessfully)
        {
            return FlushAfterDeferredAsync(cancellationToken);
        }

        session.Send(network);
        if (_hasOverflowed || !shouldYield())
        {
            _hasOverflowed = false;
            return network.FlushAsync(cancellationToken);
        }

        // The server is busy and the output is short, so let other queued work run first. See the class Stages.
        _deferredFlush = FlushLaterAsync();
        return default;
    }

    public override void CancelPendingFlush() => network.CancelPendingFlush();

    public override void Complete(Exception? exception = null)
    {
        Encrypt();
        _hasEnded = true;
    }

    /// <summary>Ends the deferred flush, if one runs. The caller must send the session's remaining records.</summary>
    public override async ValueTask CompleteAsync(Exception? exception = null)
    {
        Complete(exception);
        if (!_deferredFlush.IsCompleted)
        {
            // A cancelled flush still passes on its bytes. It only stops waiting for the client.
            network.CancelPendingFlush();
            await _deferredFlush;
        }
    }

    private async Task<FlushResult> FlushLaterAsync()
    {
        await Task.Yield();
        return await network.FlushAsync();
    }

    private async ValueTask<FlushResult> FlushAfterDeferredAsync(CancellationToken cancel)
    {
        var deferred = await _deferredFlush.WaitAsync(cancel);
        if (deferred.IsCanceled)
        {
            network.CancelPendingFlush(); // No caller saw that cancellation, so apply it to this flush.
        }

        session.Send(network);
        return await network.FlushAsync(cancel);
    }

    private void Encrypt()
    {
        var written = _plain.AsSpan(0, _length);
        try
        {
            for (var at = 0; at < written.Length && !_hasEnded; at += MaxRecord)
            {
                session.Write(written[at..Math.Min(written.Length, at + MaxRecord)]);

                // Pass long output on record by record, because the session's buffer never shrinks again.
                if (_hasOverflowed && _deferredFlush.IsCompleted)
                {
                    session.Send(network);
                }
            }
        }
        catch (IOException)
        {
            _hasEnded = true;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(written);
            _length = 0;
        }
    }
}
