using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using Strongroom.Files;

namespace Strongroom.HsmHost.Control;

/// <summary>Sends strongroom-hsm's own requests, such as those with a passphrase, to a running HSM.</summary>
internal static class OwnRequests
{
    /// <summary>Sends a request to the HSM that runs on a state directory, and waits for the answer.</summary>
    /// <returns>Null if the HSM has done it, otherwise the cause of the refusal.</returns>
    /// <exception cref="StateException">No HSM runs on this directory, or it did not answer.</exception>
    public static async Task<string?> SendAsync<TRequest, TReply>(string state, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply> => (await CallAsync<TRequest, TReply>(state, request)).Refusal;

    /// <summary>Like <see cref="SendAsync"/>, and also returns the reply if there is no refusal.</summary>
    public static async Task<(TReply Reply, string? Refusal)> CallAsync<TRequest, TReply>(string state, TRequest request)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply>
    {
        var path = Path.Combine(Path.GetFullPath(state), StateDirectory.ControlSocketName);
        using var socket = await ConnectAsync(path);
        await using var stream = new NetworkStream(socket);
        try
        {
            return await ExchangeAsync<TRequest, TReply>(stream, request);
        }
        catch (Exception e) when (e is IOException or WireFormatException)
        {
            throw new StateException($"the HSM on {path} did not answer: {e.Message}", e);
        }
    }

    private static async Task<Socket> ConnectAsync(string path)
    {
        try
        {
            return await UnixSocketClient.ConnectAsync(path, CancellationToken.None);
        }
        catch (SocketException e)
        {
            throw new StateException($"no HSM runs on {path}: {e.Message}", e);
        }
    }

    private static async Task<(TReply, string?)> ExchangeAsync<TRequest, TReply>(Stream stream, TRequest fields)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply>
    {
        var requestFrame = new FrameBuffer();
        new FrameWriter().Request<TRequest, TReply>(requestFrame, id: 1, epoch: 0, sequence: 0, fields);
        await stream.WriteAsync(requestFrame.Written);
        requestFrame.Wipe();
        var input = PipeReader.Create(stream);
        while (true)
        {
            var result = await input.ReadAsync();
            var received = result.Buffer;
            if (Frames.TryTake(ref received, out var frame))
            {
                var reader = new FrameReader();
                var head = reader.Reply(frame.ToArray());
                return head.Rv == 0 ? (reader.Fields<TReply>(), null) : (default, reader.Cause());
            }

            if (result.IsCompleted)
            {
                throw new IOException("the HSM closed the connection");
            }

            input.AdvanceTo(received.Start, received.End);
        }
    }
}
