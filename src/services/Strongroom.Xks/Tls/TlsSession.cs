using System.Buffers;
using static Strongroom.Xks.Tls.LibSsl;

namespace Strongroom.Xks.Tls;

/// <summary>The server's side of one TLS connection in libssl. It reads and writes only memory; its owner moves the records.</summary>
internal sealed unsafe class TlsSession : IDisposable
{
    // Guards all calls of libssl and _ssl, because one thread may read while another one writes.
    private readonly Lock _using = new();

    // The check of the client's certificate needs the context until the connection ends.
    private readonly TlsContext _context;
    private readonly nint _received,
        _toSend;
    private nint _ssl;

    public TlsSession(TlsContext context)
    {
        (_context, _ssl, _received, _toSend) = (context, SSL_new(context), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
        if (_ssl == 0 || _received == 0 || _toSend == 0)
        {
            throw new IOException("libssl has no memory for a connection.");
        }

        SSL_set_bio(_ssl, _received, _toSend);
    }

    /// <summary>Continues the handshake.</summary>
    /// <returns>false if it needs more records</returns>
    /// <exception cref="IOException">The handshake has failed. An alert may be ready to send.</exception>
    public bool Accept()
    {
        lock (_using)
        {
            return (Result(SSL_accept(Begin())) ?? -1) switch
            {
                0 => throw new IOException("The client has closed the connection."),
                var result => result > 0,
            };
        }
    }

    /// <returns>the number of bytes; 0 at the end of the connection; null if more records are needed</returns>
    public int? Read(Span<byte> data)
    {
        lock (_using)
        {
            fixed (byte* start = data)
            {
                return Result(SSL_read(Begin(), start, data.Length));
            }
        }
    }

    public void Write(ReadOnlySpan<byte> data)
    {
        lock (_using)
        {
            fixed (byte* start = data)
            {
                if (!data.IsEmpty && Result(SSL_write(Begin(), start, data.Length)) != data.Length)
                {
                    throw new IOException("The TLS connection is closed.");
                }
            }
        }
    }

    /// <summary>Prepares the alert close_notify.</summary>
    public void Close()
    {
        lock (_using)
        {
            _ = SSL_shutdown(Begin());
            ERR_clear_error();
        }
    }

    /// <summary>Takes bytes from the network.</summary>
    public void Receive(ReadOnlySequence<byte> records)
    {
        lock (_using)
        {
            Begin();
            foreach (var part in records)
            {
                fixed (byte* start = part.Span)
                {
                    if (!part.IsEmpty && BIO_write(_received, start, part.Length) != part.Length)
                    {
                        throw new IOException("libssl has no memory for a record.");
                    }
                }
            }
        }
    }

    /// <summary>Returns the bytes for the network.</summary>
    public void Send(IBufferWriter<byte> records)
    {
        lock (_using)
        {
            Begin();
            while (BIO_ctrl_pending(_toSend) > 0)
            {
                var room = records.GetSpan();
                fixed (byte* start = room)
                {
                    records.Advance(BIO_read(_toSend, start, room.Length));
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_using)
        {
            SSL_free(_ssl);
            _ssl = 0;
        }

        GC.KeepAlive(_context);
    }

    // SSL_get_error reads the thread's error queue, which must be empty before each call.
    private nint Begin()
    {
        ObjectDisposedException.ThrowIf(_ssl == 0, this);
        ERR_clear_error();
        return _ssl;
    }

    private int? Result(int result)
    {
        if (result > 0)
        {
            return result;
        }

        var error = SSL_get_error(_ssl, result);
        ERR_clear_error();
        return error switch
        {
            ErrorWantRead => null,
            ErrorZeroReturn => 0,
            _ => throw new IOException("The TLS connection has failed."),
        };
    }
}
