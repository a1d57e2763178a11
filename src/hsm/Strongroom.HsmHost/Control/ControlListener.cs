using System.Buffers;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Strongroom.Files;
using Strongroom.Hsm.Audit;
using Strongroom.HsmHost.Lifecycle;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.Control;

/// <summary>
/// The HSM's own Unix socket, for the person who administers the host. It uses the same frames as port 2223, but without TLS. The socket
/// has mode 0600 and is in a directory with mode 0700.
/// </summary>
internal sealed class ControlListener : IAsyncDisposable
{
    private const int MaxConnections = 64;
    private const int MaxRequestLength = 65536;
    private static readonly TimeSpan CallerCheckInterval = TimeSpan.FromSeconds(1);
    private static readonly Cause UnknownFunction = new(Rv.FunctionNotSupported, "the control socket does not serve the function");

    private readonly UnixSocketServer _socket;
    private readonly HsmLifecycle _hsm;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _serving;

    private ControlListener(UnixSocketServer socket, HsmLifecycle hsm, ILogger logger)
    {
        _socket = socket;
        _hsm = hsm;
        _logger = logger;
        _serving = Task.Run(() => socket.ServeAsync(ServeAsync, MaxConnections, LogFailure, _stopping.Token));
    }

    /// <summary>
    /// Starts to serve. The caller must hold the lock of the state directory. So an existing socket belongs to a process that has ended,
    /// and is removed.
    /// </summary>
    /// <exception cref="StateException">The socket can't be created.</exception>
    public static ControlListener Start(string path, HsmLifecycle hsm, ILogger logger)
    {
        try
        {
            return new ControlListener(new UnixSocketServer(path, MaxConnections), hsm, logger);
        }
        catch (Exception e) when (e is SocketException or IOException or UnauthorizedAccessException)
        {
            throw new StateException($"{path}: {e.Message}", e);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving;
        _stopping.Dispose();
        _socket.Dispose();
    }

    // Servers and commands repeat these all the time, so they are not logged.
    private static bool IsRoutine(Function function) =>
        function
            is Function.DescribeHsm
                or Function.GetHsmReport
                or Function.GetCertificates
                or Function.ReadSharedRecords
                or Function.CountNewKeys
                or Function.CompareBackups
                or Function.OpenRequest
                or Function.AnchorTrail
                or Function.ListTrails
                or Function.ListDepartures
                or Function.PermitReading;

    // True for functions that write an audit event, except Zeroize: a full log must not prevent that.
    private static bool NeedsAuditLogRoom(Function function) =>
        function is Function.OpenRequest or Function.PermitReading // The only routine functions with events.
        || (!IsRoutine(function) && function != Function.Zeroize);

    // Cancels the request when the caller disconnects. If the store is unreachable, callers time out and ask again.
    // Their abandoned requests would otherwise use up all connections, and the HSM would seem to hang.
    private static async Task AnswerWhileConnectedAsync(Socket connection, Func<CancellationToken, Task> answer, CancellationToken stopping)
    {
        using var cancelAnswer = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var answering = answer(cancelAnswer.Token);
        while (!answering.IsCompleted)
        {
            await answering.WaitAsync(CallerCheckInterval, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var hasCallerLeft = !answering.IsCompleted && connection.Poll(0, SelectMode.SelectRead) && connection.Available == 0;
            if (hasCallerLeft)
            {
                await cancelAnswer.CancelAsync();
                throw new IOException("The caller has left.");
            }
        }

        await answering;
    }

    // A client that disconnects causes an IOException, which is not worth a line in the log.
    private void LogFailure(Exception failure)
    {
        if (failure is not (IOException or OperationCanceledException))
        {
            Log.ControlClosed(_logger, failure.Message);
        }
    }

    private async Task ServeAsync(Socket connection, CancellationToken stopping)
    {
        await using var stream = new NetworkStream(connection);
        using var input = new CleanBuffer(); // A request may contain a passphrase.
        var reader = new FrameReader();
        var writer = new FrameWriter();
        var output = new FrameBuffer();
        while (true)
        {
            var length = await stream.ReadAsync(input.GetMemory(), stopping);
            if (length == 0)
            {
                return;
            }

            input.Advance(length);
            while (TryFindFrame(input, out var frame))
            {
                // Copy the frame, because its handler may still run when another connection reuses the input buffer.
                var copy = GC.AllocateUninitializedArray<byte>((int)frame.Length, pinned: true);
                frame.CopyTo(copy);
                input.RemoveFirst(Frames.PrefixSize + copy.Length);
                var head = reader.Request(copy);
                writer.Version = head.Epoch; // This channel has no Hello. A client names its version here; 0.11.0 sends 0.
                await (IsRoutine(head.Function) ? AnswerWhileConnectedAsync(connection, AnswerThisAsync, stopping) : AnswerThisAsync(stopping));
                CryptographicOperations.ZeroMemory(copy);
                await stream.WriteAsync(output.Written, stopping);
                output.Wipe();

                Task AnswerThisAsync(CancellationToken cancel) => AnswerAsync(reader, writer, head, copy.Length, output, cancel);
            }
        }
    }

    private static bool TryFindFrame(CleanBuffer input, out ReadOnlySequence<byte> frame)
    {
        var received = new ReadOnlySequence<byte>(input.Written);
        return Frames.TryTake(ref received, out frame, MaxRequestLength);
    }

    private async Task AnswerAsync(FrameReader reader, FrameWriter writer, RequestHead head, int frameBytes, FrameBuffer output, CancellationToken stopping)
    {
        if (ControlFunctions.Find(head.Function) is not { } function)
        {
            Refuse(UnknownFunction);
            return;
        }

        try
        {
            // The audit event of a repair contains the request's statement, so it needs more room in the log.
            var textBytes = head.Function == Function.ApproveRepair ? frameBytes : 0;
            using var auditRoom = NeedsAuditLogRoom(head.Function) ? _hsm.ReserveEventRoom(textBytes) : EventRoom.Unneeded;
            if (auditRoom is null)
            {
                Refuse(Refusals.AuditFull);
                return;
            }

            await function.ServeAsync(_hsm, reader, writer, head.Id, output, stopping);
            if (!IsRoutine(head.Function))
            {
                Log.ControlDone(_logger, head.Function);
            }
        }
        catch (NotNowException e)
        {
            Refuse(new Cause(Rv.ActionProhibited, e.Message, Code: e.Code));
        }
        catch (Exception e) when (e is IdentityException or ShareException)
        {
            Refuse(new Cause(Rv.ArgumentsBad, e.Message));
        }
        catch (Exception e) when (e is not (WireFormatException or OperationCanceledException))
        {
            Log.ControlFailed(_logger, head.Function, e);
            Refuse(new Cause(Rv.GeneralError, "the HSM failed while it served the request; its log has the cause"));
        }

        void Refuse(Cause cause)
        {
            // Each health check asks for the certificates, also while the HSM is sealed.
            if (head.Function != Function.GetCertificates)
            {
                Log.ControlRefused(_logger, head.Function, cause.Text);
            }

            writer.Refusal(output, head.Id, (ulong)cause.Rv, epoch: 0, sequence: 0, ProtocolText.Cut(cause.Text), (RefusalCode)cause.Code);
        }
    }
}
