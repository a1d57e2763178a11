using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Usage;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines.Etcd.Configuration;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Machines;

/// <summary>A client of another machine's port. It trusts only the certificate with the given hash.</summary>
/// <param name="pin">The beginning of the certificate's SHA-256.</param>
public sealed class MachinePort(IPAddress address, byte[] pin)
{
    public const int Port = Ports.Machine;

    public const int MaxMessageBytes = 256 << 10;

    /// <summary>The ports on which machines reach each other.</summary>
    internal static readonly int[] AllPorts = [HsmAddress.Port, Port, MemberProgram.ClientPort, MemberProgram.PeerPort];

    private static readonly TimeSpan StateWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(60);

    // Long enough for the kernel to repeat one lost packet.
    private static readonly TimeSpan KnockWithin = TimeSpan.FromSeconds(1.5);

    public MachinePort(Machine machine)
        : this(IPAddress.Parse(machine.Address), PinOf(machine.Certificate)) { }

    public static byte[] PinOf(string certificate)
    {
        using var parsed = X509Certificate2.CreateFromPem(certificate);
        return SHA256.HashData(parsed.RawData);
    }

    /// <returns>Null if the machine does not answer.</returns>
    public static Task<MachineState?> FindStateAsync(Machine machine, CancellationToken cancel) =>
        TryGetAsync(machine, "state", MachineJson.Default.MachineState, cancel);

    /// <inheritdoc cref="FindStateAsync"/>
    public static async Task<DateTimeOffset?> FindTimeAsync(Machine machine, CancellationToken cancel)
    {
        var text = await TryGetAsync(machine, "time", MachineJson.Default.String, cancel);
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : null;
    }

    /// <inheritdoc cref="FindStateAsync"/>
    internal static Task<UsageMonth[]?> FindUsageAsync(Machine machine, CancellationToken cancel) =>
        TryGetAsync(machine, "usage", MachineJson.Default.UsageMonthArray, cancel);

    /// <summary>Asks again if there is no answer, because a busy machine can miss one deadline.</summary>
    /// <remarks>Use it for checks that let a silent machine pass.</remarks>
    internal static async Task<MachineState?> FindStateWithRetryAsync(Machine machine, CancellationToken cancel) =>
        await FindStateAsync(machine, cancel) ?? await FindStateAsync(machine, cancel);

    /// <summary>Asks a machine which ports of the named machine it can't reach. Null if it does not answer.</summary>
    internal static Task<int[]?> AskForClosedPortsAsync(Machine asked, string name, CancellationToken cancel) =>
        TryGetAsync(asked, $"closed-ports?machine={name}", MachineJson.Default.Int32Array, cancel);

    /// <summary>Returns the ports on which this machine serves. The others serve on the same ones.</summary>
    internal static int[] ListServedPorts(Layout layout)
    {
        try
        {
            var files = new EndpointFiles(layout);
            int?[] forClients = [files.Read()?.Port, files.AddressOf(ServiceSettings.Vault)?.Port, files.AddressOf(ServiceSettings.Kmip)?.Port];
            return [.. AllPorts, EndpointRecord.MetricsPort, .. forClients.OfType<int>()];
        }
        catch (Exception unread) when (unread is RefusalException or IdentityException or IOException or UnauthorizedAccessException)
        {
            return AllPorts;
        }
    }

    /// <summary>Refuses if this machine can't listen on one of these ports.</summary>
    internal static void RequireFree(IPAddress address, IEnumerable<int> ports)
    {
        foreach (var port in ports)
        {
            if (HsmAddress.FindBindError(address, port) is { } taken)
            {
                throw new RefusalException($"This machine can't serve on {address}, port {port}: {taken.Message}");
            }
        }
    }

    internal static async Task<int[]> FindClosedPortsAsync(string address, IEnumerable<int> ports, CancellationToken cancel)
    {
        var knocks = await Task.WhenAll(ports.Select(async port => (Port: port, State: await KnockAsync(address, port, cancel))));
        return [.. knocks.Where(knock => knock.State != PortState.Open).Select(knock => knock.Port)];
    }

    /// <summary>Opens a TCP connection, and closes it without sending anything.</summary>
    internal static async Task<PortState> KnockAsync(string address, int port, CancellationToken cancel)
    {
        var endpoint = new IPEndPoint(IPAddress.Parse(address), port);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        return await KnockAsync(socket, endpoint, cancel);
    }

    internal static async Task<PortState> KnockAsync(Socket socket, IPEndPoint place, CancellationToken cancel)
    {
        using var deadline = new AnswerDeadline(KnockWithin, cancel);
        try
        {
            await socket.ConnectAsync(place, deadline.Token);
            return PortState.Open;
        }
        catch (SocketException failed)
        {
            return failed.SocketErrorCode == SocketError.ConnectionRefused ? PortState.Closed : PortState.Unreachable;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return PortState.Unreachable;
        }
    }

    /// <exception cref="RefusalException">Its problem is <see cref="Problem.Unavailable"/> or <see cref="Problem.Rejected"/>.</exception>
    internal Task<TAnswer> AskAsync<T, TAnswer>(string path, T question, JsonTypeInfo<T> type, JsonTypeInfo<TAnswer> answer, CancellationToken cancel) =>
        SendAsync(path, new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(question, type)), answer, AnswerWithin, cancel);

    private static async Task<T?> TryGetAsync<T>(Machine machine, string path, JsonTypeInfo<T> type, CancellationToken cancel)
        where T : class
    {
        try
        {
            return await new MachinePort(machine).SendAsync(path, content: null, type, StateWithin, cancel);
        }
        catch (RefusalException)
        {
            return null;
        }
    }

    // Posts a request to the machine with the pinned certificate. Every failure becomes a RefusalException:
    // Unavailable if a retry may help, and otherwise Rejected.
    private async Task<T> SendAsync<T>(string path, HttpContent? content, JsonTypeInfo<T> type, TimeSpan within, CancellationToken cancel)
    {
        var endpoint = new IPEndPoint(address, Port);
        var isPinWrong = false;
        using var deadline = new AnswerDeadline(within, cancel);
        using var handler = new Outgoing { ConnectWithin = StateWithin }.CreateHandler();
        handler.ConnectTimeout = TimeSpan.FromSeconds(15); // includes the handshake
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
        {
            isPinWrong = certificate is null || !SHA256.HashData(certificate.GetRawCertData()).AsSpan().StartsWith(pin);
            return !isPinWrong;
        };
        using var http = new HttpClient(handler) { MaxResponseContentBufferSize = MaxMessageBytes };
        using var request = new HttpRequestMessage(HttpMethod.Post, $"https://{endpoint}/{path}") { Content = content };
        try
        {
            using var response = await http.SendAsync(request, deadline.Token);
            if (response.IsSuccessStatusCode)
            {
                return await response.Content.ReadFromJsonAsync(type, cancel) ?? throw new JsonException("it is empty");
            }

            var messageAndRemedy = (await response.Content.ReadAsStringAsync(cancel)).Split('\n', 2);
            throw new RefusalException(messageAndRemedy[0], messageAndRemedy.ElementAtOrDefault(1))
            {
                Problem = response.StatusCode == HttpStatusCode.ServiceUnavailable ? Problem.Unavailable : Problem.Rejected,
            };
        }
        catch (HttpRequestException failed) when (isPinWrong && failed.InnerException is AuthenticationException)
        {
            throw new RefusalException(
                $"The token is not from the machine at {address}, or is mistyped.",
                "Run `strongroom machine invite` there, and copy its whole line.",
                failed
            )
            {
                Problem = Problem.Rejected,
            };
        }
        catch (Exception failed)
            when (failed is HttpRequestException or JsonException || (failed is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            var cause = failed is OperationCanceledException ? "timed out" : failed.GetBaseException().Message;
            throw new RefusalException(
                $"{endpoint} does not answer: {cause.TrimEnd('.')}. Check that the machine runs, and that no firewall closes port {Port}.",
                Problem.Unavailable,
                inner: failed
            );
        }
    }
}
