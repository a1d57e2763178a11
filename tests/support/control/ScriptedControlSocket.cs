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

namespace Strongroom.Tests;

/// <summary>Answers on an HSM's control socket. It refuses functions that have no answer, as an earlier release does.</summary>
internal abstract class ScriptedControlSocket : IAsyncDisposable
{
    private readonly ConcurrentDictionary<Function, Action<FrameReader, ulong, FrameBuffer>> _answers = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly UnixSocketServer _socket;
    private readonly Task _serving;

    protected ScriptedControlSocket(HsmRecord deployed, string path)
    {
        Deployed = deployed;
        Report = new()
        {
            Version = InstalledPrograms.Version,
            State = (ulong)HsmState.Active,
            RootOfTrust = deployed.RootOfTrust,
            Address = $"{deployed.Address}:2223",
        };
        On<GetHsmReportRequest, GetHsmReportReply>(_ => new(HsmReport.Format, Report.Encode()));
        On<DescribeHsmRequest, DescribeHsmReply>(_ => Describe());
        _socket = new(path, backlog: 16);
        _serving = _socket.ServeAsync(ServeAsync, 16, _ => { }, _stop.Token);
    }

    public HsmRecord Deployed { get; }

    public string Name => Deployed.Hsm;

    public HsmReport Report { get; set; }

    /// <param name="answer">Throws <see cref="HsmRefusedException"/> to refuse.</param>
    public void On<TRequest, TReply>(Func<TRequest, TReply> answer)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        _answers[TRequest.Function] = (reader, id, output) => new FrameWriter().Reply<TReply>(output, id, 0, 0, answer(reader.Fields<TRequest>()));

    public void Refuse(Function function, ulong rv, string cause) => _answers[function] = (_, _, _) => throw new HsmRefusedException("", rv, cause);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _socket.Dispose();
        _stop.Dispose();
        GC.SuppressFinalize(this);
    }

    protected abstract DescribeHsmReply Describe();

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
        var reader = new FrameReader { Version = ProtocolLimits.Versions[^1] };
        var output = new FrameBuffer();
        var head = reader.Request(frame);
        try
        {
            var answer = _answers.GetValueOrDefault(head.Function) ?? throw new HsmRefusedException("", Ckr.FunctionNotSupported, "unknown function");
            answer(reader, head.Id, output);
        }
        catch (HsmRefusedException refused)
        {
            new FrameWriter { Version = reader.Version }.Refusal(output, head.Id, refused.Rv, 0, 0, refused.Cause, (RefusalCode)refused.Reason);
        }

        return output.Written;
    }
}
