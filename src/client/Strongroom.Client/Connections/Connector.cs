using System.Diagnostics;
using System.Net;
using System.Text;

namespace Strongroom.Client.Connections;

/// <summary>
/// Opens the connections of one instance: TLS, then Hello, then Attach with a signature by the instance's key and the login's ticket.
/// </summary>
internal sealed class Connector(HsmClientOptions options) : IDisposable
{
    private static readonly byte[] AttachLabel = "strongroom attach v1\0"u8.ToArray();

    private readonly InstanceKeyPair _key = new(options.InstanceKey);
    private readonly SeenPosition _seen = new();
    private volatile LoginTicket? _ticket;

    // If an instance key is used again after a restart, its numbers must be new, because the HSM treats a known number as a repeated
    // request.
    private ulong _lastId = options.InstanceKey is null ? 0 : (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() << 20;

    public InstanceKeyPair InstanceKey => _key;

    public HelloTimes Hellos { get; } = new(TimeProvider.System);

    public LoginTicket? Ticket
    {
        get => _ticket;
        set => _ticket = value;
    }

    public LoginTicket TicketOf(ReadOnlyMemory<byte> bytes, ulong seconds) => new(bytes.ToArray(), TimeSpan.FromSeconds(seconds), _seen);

    /// <summary>Replaces a ticket, unless the program has logged in or out meanwhile.</summary>
    /// <param name="old">The ticket whose login was renewed or has ended.</param>
    /// <param name="next">The new ticket. Null if the login has ended.</param>
    public void Replace(LoginTicket? old, LoginTicket? next) => Interlocked.CompareExchange(ref _ticket, next, old);

    /// <summary>Returns the id for a new request.</summary>
    public ulong NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>Returns an attached connection and the HSM's id.</summary>
    /// <param name="hsm">The HSM.</param>
    /// <param name="within">Time limit for TCP and TLS together, and the same again for each of the two replies.</param>
    public async Task<(Connection Connection, string Id)> OpenAsync(KnownHsm hsm, TimeSpan within, CancellationToken cancel)
    {
        var begun = Stopwatch.GetTimestamp();
        var mayBeRefused = false;
        var connection = await ConnectAsync(hsm, within, options.StopsWhenCertificateIsRefused ? () => mayBeRefused = true : null, cancel)
            .ConfigureAwait(false);
        try
        {
            var hello = await HelloAsync(connection, hsm.EndPoint, within, cancel).ConfigureAwait(false);
            mayBeRefused = false;
            Hellos.Note(Stopwatch.GetElapsedTime(begun));
            return (connection, await AttachAsync(connection, hello, within, cancel).ConfigureAwait(false));
        }
        catch (HsmUnreachableException closed) when (mayBeRefused && closed.InnerException is not TimeoutException)
        {
            // In TLS 1.3 the client's handshake ends before the server checks the certificate. So a refusal shows only here.
            await connection.DisposeAsync().ConfigureAwait(false);
            throw new HsmUnreachableException(
                $"{hsm.EndPoint} accepts only clients with a certificate under one of the cluster's trust anchors (mTLS)",
                mayHaveTakenEffect: false,
                closed
            )
            {
                IsCertificateRefused = true,
            };
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Whether the HSM answers a Hello on a new connection.</summary>
    public async Task<bool> AnswersAsync(KnownHsm hsm, TimeSpan within)
    {
        try
        {
            var begun = Stopwatch.GetTimestamp();
            var connection = await ConnectAsync(hsm, within, null, CancellationToken.None).ConfigureAwait(false);
            await using (connection.ConfigureAwait(false))
            {
                _ = await HelloAsync(connection, hsm.EndPoint, within, CancellationToken.None).ConfigureAwait(false);
                Hellos.Note(Stopwatch.GetElapsedTime(begun));
                return true;
            }
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return false;
        }
    }

    public void Dispose() => _key.Dispose();

    private async Task<Connection> ConnectAsync(KnownHsm hsm, TimeSpan within, Action? askedForCertificate, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(within);
        var certificate = options.ReadClientCertificate is { } read ? read() : options.ClientCertificate;
        var stream = await SecureStream
            .OpenAsync(hsm.EndPoint, options.ClusterId, options.Trust, certificate, cancel, deadline.Token, askedForCertificate)
            .ConfigureAwait(false);
        return new Connection(stream, hsm.EndPoint.ToString(), _seen, options.HasOwnThreads) { Hsm = hsm };
    }

    private async Task<HelloReply> HelloAsync(Connection connection, IPEndPoint hsm, TimeSpan within, CancellationToken cancel)
    {
        var hello = await connection
            .CallAsync<HelloRequest, HelloReply>(NextId(), new(ProtocolLimits.Versions.ToArray(), _key.PublicKey, options.Application), within, cancel)
            .ConfigureAwait(false);
        return options.ClusterId is not { } wanted || hello.Cluster == wanted
            ? hello
            : throw new HsmNotTrustedException($"{hsm} belongs to {hello.Cluster}, not to {wanted}");
    }

    private async Task<string> AttachAsync(Connection connection, HelloReply hello, TimeSpan within, CancellationToken cancel)
    {
        byte[] message = [.. AttachLabel, .. hello.Challenge.Span, .. Encoding.UTF8.GetBytes(hello.Cluster), 0, .. Encoding.UTF8.GetBytes(hello.Hsm)];
        var ticket = _ticket;
        var attached = await connection
            .CallAsync<AttachRequest, AttachReply>(NextId(), new(_key.Sign(message), ticket?.Bytes), within, cancel)
            .ConfigureAwait(false);
        if (ticket is not null && !attached.LoggedIn)
        {
            Debug.Assert(attached.Cause is not null, "the protocol requires a cause");
            Replace(ticket, null);
        }

        return hello.Hsm;
    }
}
