using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Strongroom.Aws.Serving;
using Strongroom.Tls;

namespace Strongroom.Aws.Tls;

/// <summary>Decrypts a connection's input, and clears each byte when it is consumed. The buffer has no limit, so the caller must limit unconsumed data.</summary>
/// <param name="shouldYield">See <see cref="Stages"/>.</param>
internal sealed class TlsReader(TlsSession session, PipeReader network, Func<bool> shouldYield) : PipeReader
{
    // Pinned, so that the garbage collector makes no copies. All bytes outside _start.._end are zero.
    private byte[] _plain = GC.AllocateArray<byte>(4096, pinned: true);
    private int _start;
    private int _end;
    private bool _hasUnexamined;
    private bool _hasEnded;

    private ReadOnlySequence<byte> Unconsumed => new(_plain, _start, _end - _start);

    public static void Receive(TlsSession session, PipeReader network, in ReadResult read)
    {
        try
        {
            session.Receive(read.Buffer);
        }
        finally
        {
            network.AdvanceTo(read.Buffer.End);
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<ReadResult>(cancellationToken);
        }

        var hasResult = _hasUnexamined || _hasEnded || TryDecrypt();
        return hasResult ? ValueTask.FromResult(CurrentResult(isCanceled: false)) : ReadMoreAsync(cancellationToken);
    }

    public override bool TryRead(out ReadResult result)
    {
        if (_hasUnexamined || _hasEnded || TryDecrypt())
        {
            result = CurrentResult(isCanceled: false);
            return true;
        }

        var hasResult = network.TryRead(out var read) && TryProcess(read);
        result = hasResult ? CurrentResult(read.IsCanceled) : default;
        return hasResult;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        // Kestrel passes empty positions after a malformed trailer.
        if (consumed.GetObject() is null)
        {
            return;
        }

        var unconsumed = Unconsumed;
        var length = (int)unconsumed.Slice(unconsumed.Start, consumed).Length;
        _hasUnexamined = !examined.Equals(unconsumed.End);
        CryptographicOperations.ZeroMemory(_plain.AsSpan(_start, length));
        _start += length;
    }

    // Takes effect at the next read that needs the network.
    public override void CancelPendingRead() => network.CancelPendingRead();

    public override void Complete(Exception? exception = null) => CryptographicOperations.ZeroMemory(_plain);

    private ReadResult CurrentResult(bool isCanceled) => new(Unconsumed, isCanceled, _hasEnded);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadResult> ReadMoreAsync(CancellationToken cancel)
    {
        ReadResult read;
        do
        {
            read = await network.ReadAsync(cancel);
        } while (!TryProcess(read));

        if (shouldYield())
        {
            await Task.Yield();
        }

        return CurrentResult(read.IsCanceled);
    }

    // Decrypts received bytes. True if there is a result: plaintext, the end of the stream, or a cancellation.
    private bool TryProcess(in ReadResult read)
    {
        Receive(session, network, read);
        if (TryDecrypt())
        {
            return true;
        }

        _hasEnded = read.IsCompleted;
        return _hasEnded || read.IsCanceled;
    }

    // Appends plaintext to the buffer, or notes the end of the stream. Returns false if more TLS records are needed.
    private bool TryDecrypt()
    {
        if (!session.HasReadAhead)
        {
            return false;
        }

        MakeRoom();
        if (session.Read(_plain.AsSpan(_end)) is not { } length)
        {
            return false;
        }

        _end += length;
        _hasUnexamined = length > 0;
        _hasEnded = length == 0;
        return true;
    }

    private void MakeRoom()
    {
        var length = _end - _start;
        if (length == 0)
        {
            _start = 0;
            _end = 0;
        }
        else if (_end == _plain.Length)
        {
            // Reuse the buffer only if the old and new positions don't overlap, because the old one is wiped below.
            var next = length <= _start ? _plain : GC.AllocateArray<byte>(2 * _plain.Length, pinned: true);
            _plain.AsSpan(_start).CopyTo(next);
            CryptographicOperations.ZeroMemory(_plain.AsSpan(_start));
            _plain = next;
            _start = 0;
            _end = length;
        }
    }
}
