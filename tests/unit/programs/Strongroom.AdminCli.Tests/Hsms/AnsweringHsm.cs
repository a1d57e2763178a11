using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Files;
using Strongroom.Metrics;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms;

/// <summary>Answers on an HSM's control socket. It refuses functions that have no answer, as an earlier release does.</summary>
internal sealed class AnsweringHsm : IAsyncDisposable
{
    private readonly ConcurrentDictionary<Function, Action<FrameReader, ulong, FrameBuffer>> _answers = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly UnixSocketServer _socket;
    private readonly Task _serving;

    public AnsweringHsm(Layout layout, HsmRecord deployed)
    {
        Deployed = deployed;
        Folder = layout.Hsm(deployed.Id);
        SocketFile = layout.ControlSocket(deployed.Id);
        Report = new()
        {
            Version = InstalledPrograms.Version,
            RootOfTrust = deployed.RootOfTrust,
            Address = $"{deployed.Address}:2223",
        };
        On((GetHsmReportRequest _) => new GetHsmReportReply(HsmReport.Format, Report.Encode()));
        On((DescribeHsmRequest _) => new DescribeHsmReply(Name, deployed.Cluster, Report.State, Report.Cause, Report.RootOfTrust, "", 0, 0, 0, []));
        _socket = new(SocketFile, backlog: 16);
        _serving = _socket.ServeAsync(ServeAsync, 16, _ => { }, _stop.Token);
    }

    public HsmRecord Deployed { get; }

    public string Name => Deployed.Hsm;

    public string Folder { get; }

    public string SocketFile { get; }

    public HsmReport Report { get; set; }

    public void Enter(HsmState state) => Report = Report with { State = (ulong)state, Cause = state == HsmState.Active ? "" : "the cause" };

    public void Stop() => File.Delete(SocketFile);

    /// <param name="answer">Throws <see cref="HsmRefusedException"/> to refuse.</param>
    public void On<TRequest, TReply>(Func<TRequest, TReply> answer)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        _answers[TRequest.Function] = (reader, id, output) => new FrameWriter().Reply<TReply>(output, id, 0, 0, answer(reader.Fields<TRequest>()));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync(Socket connection, CancellationToken stop)
    {
        await using var stream = new NetworkStream(connection);
        var prefix = new byte[Frames.PrefixSize];
        while (await stream.ReadAtLeastAsync(prefix, prefix.Length, throwOnEndOfStream: false, stop) == prefix.Length)
        {
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(prefix)];
            await stream.ReadExactlyAsync(frame, stop);
            await stream.WriteAsync(Answer(frame), stop);
        }
    }

    private ReadOnlyMemory<byte> Answer(byte[] frame)
    {
        var reader = new FrameReader();
        var output = new FrameBuffer();
        var head = reader.Request(frame);
        try
        {
            var answer = _answers.GetValueOrDefault(head.Function) ?? throw new HsmRefusedException("", Ckr.FunctionNotSupported, "unknown function");
            answer(reader, head.Id, output);
        }
        catch (HsmRefusedException refused)
        {
            new FrameWriter().Refusal(output, head.Id, refused.Rv, 0, 0, refused.Cause);
        }

        return output.Written;
    }
}
