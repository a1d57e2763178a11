using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Strongroom.Files;

/// <summary>
/// Opens the outgoing TCP connections of HSMs and servers. Each new connection resolves its name and reads its certificates again. The
/// look-up has its own time limit. If it is slow or fails, the connection uses the last answer.
/// </summary>
public sealed class Outgoing
{
    private static readonly HostNames Names = new(Dns.GetHostAddressesAsync);

    // A handshake that is given up costs the server its work. So with a fixed limit, a slow server would never finish one.
    private static readonly TimeSpan MaxGrownLimit = TimeSpan.FromSeconds(4);

    // The ticks that the last handshake took, or had taken when it was given up. Any connection may write this.
    private long _lastHandshakeTicks;

    /// <summary>
    /// The time limit for connecting to one address, and again for the TLS handshake. It does not include the look-up. After a slow handshake, a short
    /// limit grows for the next one.
    /// </summary>
    public TimeSpan ConnectWithin { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Reads the certificates for one connection. Null: HTTP handlers use their own options.</summary>
    public Func<SslClientAuthenticationOptions>? ReadTls { get; init; }

    /// <summary>Returns the place to connect to instead of a host and port. The certificate must still have the host's name.</summary>
    public Func<DnsEndPoint, DnsEndPoint> Redirect { get; init; } = place => place;

    /// <summary>Returns at least one address.</summary>
    /// <exception cref="SocketException">The name can't be resolved.</exception>
    public static Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel) => Names.ResolveAsync(host, cancel);

    /// <summary>Starts to resolve a name that a later connection may need.</summary>
    public static void BeginLookUp(string host)
    {
        if (!IPAddress.TryParse(host, out _))
        {
            _ = Names.StartLookUp(host);
        }
    }

    /// <summary>Whether connections to this host are waiting for a look-up.</summary>
    public static bool AwaitsLookUp(string host) => Names.IsAwaited(host);

    /// <summary>Returns a handler that uses no proxy and follows no redirects. It can be given a proxy only if <see cref="ReadTls"/> is null.</summary>
    public SocketsHttpHandler CreateHandler() =>
        new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,

            // If this returns an SslStream, the handler skips its own TLS handshake.
            ConnectCallback = async (context, cancel) =>
                ReadTls is not null && context.InitialRequestMessage.RequestUri?.Scheme == Uri.UriSchemeHttps
                    ? await ConnectTlsAsync(context.DnsEndPoint, cancel).ConfigureAwait(false)
                    : await ConnectAsync(context.DnsEndPoint, cancel).ConfigureAwait(false),
        };

    /// <summary>Tries the host's addresses in turn.</summary>
    /// <exception cref="SocketException">The name can't be resolved, or no address accepts the connection in time.</exception>
    public async Task<NetworkStream> ConnectAsync(DnsEndPoint place, CancellationToken cancel)
    {
        var target = Redirect(place);
        var addresses = await ResolveAsync(target.Host, cancel).ConfigureAwait(false);
        for (var index = 0; ; index++)
        {
            try
            {
                return await ConnectToAddressAsync(new IPEndPoint(addresses[index], target.Port), cancel).ConfigureAwait(false);
            }
            catch (SocketException) when (index + 1 < addresses.Length)
            {
                // The next address may work.
            }
        }
    }

    /// <summary>Connects, and does the handshake with the options of <see cref="ReadTls"/>.</summary>
    /// <exception cref="SocketException">See <see cref="ConnectAsync"/>. Also thrown if the handshake takes too long.</exception>
    /// <exception cref="System.Security.Authentication.AuthenticationException">The handshake has failed.</exception>
    public async Task<SslStream> ConnectTlsAsync(DnsEndPoint place, CancellationToken cancel)
    {
        var stream = new SslStream(await ConnectAsync(place, cancel).ConfigureAwait(false));
        try
        {
            var options = ReadTls?.Invoke() ?? new();
            options.TargetHost ??= place.Host.Trim('[', ']');

            if (options.RemoteCertificateValidationCallback is null)
            {
                options.CertificateChainPolicy ??= MachineCas.Policy();
            }

            // A resumed session would keep the old certificates.
            options.AllowTlsResume = false;
            await ShakeHandsAsync(stream, options, cancel).ConfigureAwait(false);
            return stream;
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns twice the last handshake's time, capped at 4 s, but never less than the usual limit.</summary>
    internal static TimeSpan HandshakeLimit(TimeSpan usual, TimeSpan last) =>
        TimeSpan.FromTicks(Math.Max(usual.Ticks, Math.Min(2 * last.Ticks, MaxGrownLimit.Ticks)));

    private async Task ShakeHandsAsync(SslStream stream, SslClientAuthenticationOptions options, CancellationToken cancel)
    {
        var limit = HandshakeLimit(ConnectWithin, TimeSpan.FromTicks(Volatile.Read(ref _lastHandshakeTicks)));
        var began = Stopwatch.GetTimestamp();
        using var deadline = new AnswerDeadline(limit, cancel);
        try
        {
            await AwaitOrReportTimeoutAsync(stream.AuthenticateAsClientAsync(options, deadline.Token), "TLS handshake", limit, cancel).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _lastHandshakeTicks, Stopwatch.GetElapsedTime(began).Ticks);
        }
    }

    private async Task<NetworkStream> ConnectToAddressAsync(IPEndPoint address, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            // The peer's kernel accepts connections by itself, so this limit need not grow on an overloaded machine.
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(ConnectWithin);
            await AwaitOrReportTimeoutAsync(socket.ConnectAsync(address, deadline.Token).AsTask(), "connection", ConnectWithin, cancel).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static async Task AwaitOrReportTimeoutAsync(Task step, string name, TimeSpan limit, CancellationToken cancel)
    {
        try
        {
            await step.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut, $"no {name} within {limit.TotalSeconds:0.#} s");
        }
    }
}
