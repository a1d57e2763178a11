using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Strongroom.Client.Connections;

/// <summary>
/// Opens the connections of one instance: TLS, then Hello, then Attach with a signature by the instance's key and the login's ticket.
/// </summary>
internal sealed class Connector(HsmClientOptions options) : IDisposable
{
    private static readonly byte[] AttachLabel = "strongroom attach v1\0"u8.ToArray();

    private readonly InstanceKeyPair _key = new(options.InstanceKey);
    private readonly SeenPosition _seen = new();
    private readonly CurrentTrust _trust = new(options.Trust);

    // An instance key that is reused after a restart needs new numbers, or the HSM would see repeated requests.
    private ulong _lastId = options.InstanceKey is null ? 0 : (ulong)DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() << 20;

    public InstanceKeyPair InstanceKey => _key;

    public FollowedCluster? Followed => options.Trust.Followed;

    public HelloTimes Hellos { get; } = new(TimeProvider.System);

    public InstanceLogin Login { get; } = new();

    public ILogger Logger { get; } = options.Logger is { } logger ? new GuardedLogger(logger) : NullLogger.Instance;

    public LoginTicket CreateTicket(ReadOnlyMemory<byte> bytes, ulong seconds) => new(bytes.ToArray(), TimeSpan.FromSeconds(seconds), _seen);

    /// <summary>Returns an unused number for a request, creation or session. A repeated request keeps it.</summary>
    public ulong NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>Whether the HSM's machine has refused the TCP connection. Then the HSM's process has ended, and is not just busy.</summary>
    public static bool IsPortClosed(Exception failure) => failure.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    /// <summary>Returns an attached connection that has presented the ticket.</summary>
    /// <param name="within">Time limit for TCP and TLS together, and the same again for each reply.</param>
    /// <param name="isTimed">Whether to measure the answer time. False if the wait may span an outage.</param>
    public async Task<Connection> OpenAsync(KnownHsm hsm, TimeSpan within, CancellationToken cancel, bool isTimed = false)
    {
        while (true)
        {
            var (connection, hello) = await GreetAsync(hsm, within, isTimed, cancel).InContext();
            try
            {
                if (await TryPresentLoginAsync(connection, hello, within, cancel).InContext())
                {
                    return connection;
                }
            }
            catch
            {
                connection.Retire();
                throw;
            }

            connection.Retire(); // This connection has only closed an old login. The ticket needs a new connection.
        }
    }

    /// <summary>Returns a further connection to an HSM that already has the login.</summary>
    public async Task<Connection> OpenFurtherAsync(KnownHsm hsm, HsmVisit visit, TimeSpan within, CancellationToken cancel)
    {
        var (connection, hello) = await GreetAsync(hsm, within, isTimed: false, cancel).InContext();
        try
        {
            if (connection.Visit == visit)
            {
                // No ticket is presented, because it could arrive after a logout on another connection and undo it.
                var isLoggedIn = await AttachAsync(connection, hello, ticket: null, within, cancel).InContext();
                if (isLoggedIn || Login.Ticket is null)
                {
                    return connection;
                }
            }

            throw new HsmUnreachableException($"{hsm.Location.Last} no longer has the login", mayHaveTakenEffect: false);
        }
        catch
        {
            connection.Retire();
            throw;
        }
    }

    /// <summary>Sends a Hello on a new connection. Returns null if the HSM answers it, and else the failure.</summary>
    public async Task<Exception?> FindHelloFailureAsync(KnownHsm hsm, TimeSpan within, CancellationToken cancel)
    {
        try
        {
            (await GreetAsync(hsm, within, isTimed: true, cancel).InContext()).Connection.Retire();
            return null;
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return e;
        }
    }

    /// <summary>Returns an attached connection that presents no ticket, and so does not change the login.</summary>
    public async Task<Connection> OpenWithoutTicketAsync(KnownHsm hsm, ClusterTrust trust, TimeSpan within)
    {
        var (connection, hello) = await GreetAsync(hsm, trust, within, isTimed: false, CancellationToken.None).InContext();
        try
        {
            await AttachAsync(connection, hello, ticket: null, within, CancellationToken.None).InContext();
            return connection;
        }
        catch
        {
            connection.Retire();
            throw;
        }
    }

    public Task PingAsync(Connection connection, TimeSpan within, CancellationToken cancel) =>
        connection.CallAsync<EchoRequest, EchoReply>(NextId(), new(default), within, cancel);

    public void Dispose() => _key.Dispose();

    // Connects and sends Hello. If the server is not trusted, renews the trust and tries once more.
    private async Task<(Connection Connection, HelloReply Hello)> GreetAsync(KnownHsm hsm, TimeSpan within, bool isTimed, CancellationToken cancel)
    {
        var trust = _trust.Value;
        try
        {
            return await GreetAsync(hsm, trust, within, isTimed, cancel).InContext();
        }
        catch (HsmNotTrustedException)
        {
            if (!await _trust.TryRenewAsync(trust, cancel).InContext())
            {
                throw;
            }
        }

        return await GreetAsync(hsm, _trust.Value, within, isTimed, cancel).InContext();
    }

    // Resolves the name, reads the certificates, connects, and sends Hello.
    private async Task<(Connection Connection, HelloReply Hello)> GreetAsync(
        KnownHsm hsm,
        ClusterTrust trust,
        TimeSpan within,
        bool isTimed,
        CancellationToken cancel
    )
    {
        var address = await hsm.Location.ResolveAsync(hsm.IsDown, cancel).InContext();
        var certificate = options.ReadClientCertificate is { } read ? read() : ClientCertificateFile.ReadAgain(options.ClientCertificate);
        trust = trust.ReadAgain();
        var startedAt = Stopwatch.GetTimestamp();
        var wasAskedForCertificate = false;
        using var timeout = new CancellationTokenSource(within, OwnThreads.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        // If the HSM asks for a client certificate and Hello then fails, it has probably refused the certificate.
        var reportsRefusal = options.StopsWhenCertificateIsRefused || certificate is not null;
        Action? noteAsked = reportsRefusal ? () => wasAskedForCertificate = true : null;
        var stream = await SecureStream.OpenAsync(address, options.ClusterId, trust, certificate, cancel, deadline.Token, noteAsked).InContext();
        var connection = new Connection(stream, address.ToString(), _seen, options.HasOwnThreads) { Hsm = hsm, Logger = Logger };
        try
        {
            var hello = await connection.GreetAsync(NextId(), _key.PublicKey, options.Application, within, cancel).InContext();
            if (options.ClusterId is { } wanted && hello.Cluster != wanted)
            {
                throw new HsmNotTrustedException($"{address} belongs to {hello.Cluster}, not to {wanted}");
            }

            if (isTimed)
            {
                Hellos.Record(Stopwatch.GetElapsedTime(startedAt));
            }

            connection.Visit = Login.VisitOf(hello.Hsm);
            return (connection, hello);
        }
        catch (Exception e)
        {
            connection.Retire();

            // In TLS 1.3 the client's handshake ends before the server checks the certificate. So a refusal shows only here.
            if (wasAskedForCertificate && e is HsmUnreachableException { InnerException: not TimeoutException })
            {
                throw ExplainRefusal(address, certificate, e);
            }

            throw;
        }
    }

    private HsmUnreachableException ExplainRefusal(IPEndPoint hsm, SslStreamCertificateContext? clientCertificate, Exception closed)
    {
        var chain = clientCertificate?.IntermediateCertificates.Prepend(clientCertificate.TargetCertificate);
        var expired = chain?.FirstOrDefault(certificate => certificate.NotAfter < DateTime.Now);
        var message = expired switch
        {
            not null => $"{hsm} refuses the client's certificate (mTLS), because {expired.Subject} expired on {expired.NotAfter.ToUniversalTime():u}. Renew it",
            null when options.StopsWhenCertificateIsRefused => $"{hsm} accepts only clients with a certificate under one of the cluster's trust anchors (mTLS)",
            null => $"{closed.Message} after the TLS handshake. Check that the client's certificate is under one of the cluster's trust anchors (mTLS)",
        };
        return new(message, mayHaveTakenEffect: false, closed)
        {
            IsCertificateRefused = options.StopsWhenCertificateIsRefused,
            IsCertificateExpired = expired is not null,
        };
    }

    // Presents the login ticket. If the HSM still has an earlier login or its sessions, closes them and returns false.
    // The caller then needs a new connection, because each connection has only one chance to present a ticket.
    private async Task<bool> TryPresentLoginAsync(Connection connection, HelloReply hello, TimeSpan within, CancellationToken cancel)
    {
        var visit = connection.Visit!;
        await visit.AttachGate.EnterAsync(cancel).InContext();
        try
        {
            var login = Login.Present(visit);
            var isLoggedIn = await AttachAsync(connection, hello, login?.Ticket, within, cancel).InContext();
            if (login is { } presented)
            {
                connection.RefusedTicket = isLoggedIn ? null : presented.Ticket;
                Login.Confirm(visit, presented.Number);
                return true;
            }

            await connection.CallAsync<CloseAllSessionsRequest, CloseAllSessionsReply>(NextId(), new(), within, cancel).InContext();
            Login.MarkCleared(visit);
            return false;
        }
        catch (HsmBehindException behind)
        {
            throw new HsmUnreachableException(behind.Message, mayHaveTakenEffect: false, behind);
        }
        finally
        {
            visit.AttachGate.Leave();
        }
    }

    // Signs the HSM's challenge and presents the ticket, if any. Returns whether the instance is then logged in.
    private async Task<bool> AttachAsync(Connection connection, HelloReply hello, LoginTicket? ticket, TimeSpan within, CancellationToken cancel)
    {
        byte[] message = [.. AttachLabel, .. hello.Challenge.Span, .. Encoding.UTF8.GetBytes(hello.Cluster), 0, .. Encoding.UTF8.GetBytes(hello.Hsm)];
        var attached = await connection.CallAsync<AttachRequest, AttachReply>(NextId(), new(_key.Sign(message), ticket?.Bytes), within, cancel).InContext();
        return attached.LoggedIn;
    }
}
