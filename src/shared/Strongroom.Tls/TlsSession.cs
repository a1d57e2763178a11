using System.Buffers;
using System.Runtime.InteropServices;
using static Strongroom.Tls.LibSsl;

namespace Strongroom.Tls;

/// <summary>The server's side of one TLS connection in libssl. No call blocks.</summary>
public sealed unsafe class TlsSession : IDisposable
{
    // A whole handshake has about 20 steps.
    private const int MaxStepsOfCall = 200;
    private const int BothDirections = 2;
    private const int MaxRecord = 16 * 1024;
    private const int UpdateRequested = 1;

    // libssl answers each attempt to renegotiate with an alert, which waits in memory for the next Send.
    private const int MaxUnsent = 64 * 1024;

    [ThreadStatic]
    private static int _stepsInThisCall;

    // Guards all calls of libssl and _ssl, because one thread may read while another one writes.
    private readonly Lock _lock = new();

    // The check of the client's certificate needs the context until the connection ends.
    private readonly TlsContext _context;
    private readonly nint _received;
    private readonly nint _toSend;
    private nint _ssl;

    // At least the number of records since the keys were last renewed.
    private long _recordsSinceRekey;
    private bool _isWriteUnfinished;

    /// <summary>A session that reads and writes only memory. Its owner moves the records with <see cref="Receive"/> and <see cref="Send"/>.</summary>
    public TlsSession(TlsContext context)
    {
        _context = context;
        _ssl = SSL_new(context);
        _received = BIO_new(BIO_s_mem());
        _toSend = BIO_new(BIO_s_mem());
        if (_ssl == 0 || _received == 0 || _toSend == 0)
        {
            throw new IOException("libssl has no memory for a connection.");
        }

        SSL_set_bio(_ssl, _received, _toSend);
    }

    /// <param name="socket">The descriptor of a socket that does not block. It must stay open as long as the session.</param>
    public TlsSession(TlsContext context, int socket, bool asksForCertificate)
    {
        _context = context;
        _ssl = SSL_new(context);
        if (_ssl == 0 || SSL_set_fd(_ssl, socket) != 1)
        {
            SSL_free(_ssl);
            throw new IOException("libssl has no memory for a connection.");
        }

        SSL_set_info_callback(_ssl, &CountStep);
        if (asksForCertificate)
        {
            SSL_set_verify(_ssl, TlsContext.VerifyPeer, 0);
        }
    }

    /// <summary>Whether the last <see cref="Accept"/> or <see cref="Read"/> stopped because the socket was full, and not because it was empty.</summary>
    public bool NeedsRoom { get; private set; }

    /// <summary>Whether the session has bytes from the network that <see cref="Read"/> has not looked at.</summary>
    public bool HasReadAhead { get; private set; }

    /// <summary>Returns the chain in DER. Only the client's possession of the leaf's key was checked.</summary>
    public byte[][] UncheckedClientCertificates()
    {
        lock (_lock)
        {
            var leaf = SSL_get0_peer_certificate(BeginCall());
            return leaf != 0 ? TlsContext.Encode(leaf, SSL_get_peer_cert_chain(_ssl)) : [];
        }
    }

    /// <summary>Continues the handshake. Returns true when it is complete, false if it awaits the network.</summary>
    /// <exception cref="TlsException">The handshake has failed. An alert may be ready to send.</exception>
    /// <exception cref="IOException">The client has disconnected.</exception>
    public bool Accept()
    {
        lock (_lock)
        {
            var result = InterpretResult(SSL_accept(BeginCall()));
            return result == 0 ? throw new IOException("The client has closed the connection.") : result is not null;
        }
    }

    /// <summary>Decrypts data. Returns its length, 0 at the connection's end, or null if it needs more input.</summary>
    public int? Read(Span<byte> data)
    {
        lock (_lock)
        {
            fixed (byte* start = data)
            {
                var length = InterpretResult(SSL_read(BeginCall(), start, data.Length));
                _recordsSinceRekey += length > 0 ? 1 : 0; // Received records also count towards a key update.
                return length;
            }
        }
    }

    /// <returns>false if the socket is full. Then the call must be repeated with the same pinned memory.</returns>
    public bool Write(ReadOnlySpan<byte> data)
    {
        lock (_lock)
        {
            if (!data.IsEmpty && !_isWriteUnfinished)
            {
                CountWriteAndRekey(data.Length);
            }

            fixed (byte* start = data)
            {
                var result = data.IsEmpty ? 0 : SSL_write(BeginCall(), start, data.Length);
                if (result != data.Length && TakeError(result) != ErrorWantWrite)
                {
                    throw new IOException("The TLS connection is closed.");
                }

                _isWriteUnfinished = result != data.Length;
                return !_isWriteUnfinished;
            }
        }
    }

    /// <summary>Prepares the alert close_notify.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _ = SSL_shutdown(BeginCall());
            ERR_clear_error();
        }
    }

    /// <summary>Passes bytes from the network to libssl. Throws if too many alerts are waiting to be sent.</summary>
    public void Receive(ReadOnlySequence<byte> records)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_ssl == 0, this);
            if (BIO_ctrl_pending(_toSend) > MaxUnsent)
            {
                throw new IOException("The client has caused too many alerts.");
            }

            HasReadAhead |= !records.IsEmpty;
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

    /// <summary>Moves all pending TLS records into the writer, for the network.</summary>
    public void Send(IBufferWriter<byte> records)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_ssl == 0, this);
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
        lock (_lock)
        {
            SSL_free(_ssl);
            _ssl = 0;
        }

        GC.KeepAlive(_context);
    }

    // Ends the connection if one call takes too many steps. Endless key updates would keep SSL_read from returning.
    [UnmanagedCallersOnly]
    private static void CountStep(nint ssl, int where, int result)
    {
        if (++_stepsInThisCall == MaxStepsOfCall)
        {
            _ = shutdown(SSL_get_fd(ssl), BothDirections);
        }
    }

    // Schedules a key update after RecordsPerKey records. The next SSL_write sends it. TLS 1.2 has no key updates.
    private void CountWriteAndRekey(int length)
    {
        if (_recordsSinceRekey >= _context.Options.RecordsPerKey)
        {
            _ = SSL_key_update(BeginCall(), UpdateRequested);
            _recordsSinceRekey = 0;
        }

        _recordsSinceRekey += 1 + (length / MaxRecord);
    }

    // Returns the handle for a call of libssl. Empties the thread's error queue first, as SSL_get_error requires.
    private nint BeginCall()
    {
        ObjectDisposedException.ThrowIf(_ssl == 0, this);
        _stepsInThisCall = 0;
        if (ERR_peek_error() != 0)
        {
            ERR_clear_error();
        }

        return _ssl;
    }

    // Returns SSL_get_error's code and clears the error queue. Throws for an error of the TLS protocol.
    private int TakeError(int result)
    {
        var error = SSL_get_error(_ssl, result);
        if (error == ErrorSsl)
        {
            var reason = TakeReason();
            throw new TlsException(TlsContext.TakeRefusal() ?? reason);
        }

        ERR_clear_error();
        return error;
    }

    // Returns a positive result as it is, 0 if the client has closed, and null if the call must wait for the network.
    private int? InterpretResult(int result)
    {
        var error = result > 0 ? 0 : TakeError(result);
        NeedsRoom = error == ErrorWantWrite;
        HasReadAhead = result > 0 && (SSL_has_pending(_ssl) == 1 || (_received != 0 && BIO_ctrl_pending(_received) > 0));
        return error switch
        {
            0 => result,
            ErrorWantRead or ErrorWantWrite => null,
            ErrorZeroReturn => 0,
            _ => throw new IOException("The TLS connection has failed."),
        };
    }
}
