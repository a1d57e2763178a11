using System.IO.Pipelines;
using System.Security.Cryptography;
using Strongroom.Tls;

namespace Strongroom.Aws.Tls;

/// <summary>Encrypts a connection's output, and clears the plaintext. After a failure of TLS, it drops all output, and a flush reports the end.</summary>
internal sealed class TlsWriter(TlsSession session, PipeWriter network) : PipeWriter
{
    private const int MaxRecord = 16 * 1024;

    // Pinned, so that the garbage collector makes no copies.
    private byte[] _plain = GC.AllocateArray<byte>(4096, pinned: true);
    private int _length;
    private bool _hasEnded;

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_plain.Length - _length < Math.Max(sizeHint, 1))
        {
            Encrypt();
            _plain = sizeHint > _plain.Length ? GC.AllocateArray<byte>(sizeHint, pinned: true) : _plain;
        }

        return _plain.AsMemory(_length);
    }

    public override void Advance(int bytes) => _length += bytes;

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        Encrypt();
        return _hasEnded ? new(new FlushResult(isCanceled: false, isCompleted: true)) : network.FlushAsync(cancellationToken);
    }

    public override void CancelPendingFlush() => network.CancelPendingFlush();

    public override void Complete(Exception? exception = null)
    {
        Encrypt();
        _hasEnded = true;
    }

    private void Encrypt()
    {
        var written = _plain.AsSpan(0, _length);
        try
        {
            for (var at = 0; at < written.Length && !_hasEnded; at += MaxRecord)
            {
                session.Write(written[at..Math.Min(written.Length, at + MaxRecord)]);
                session.Send(network);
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
