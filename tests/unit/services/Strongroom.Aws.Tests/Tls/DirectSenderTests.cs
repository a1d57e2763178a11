using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Strongroom.Aws.Tls;

namespace Strongroom.Aws.Tests.Tls;

public sealed class DirectSenderTests
{
    [Theory]
    [InlineData(100, false, false)]
    [InlineData(100, true, true)]
    [InlineData(4 << 20, false, true)]
    public async Task Pipe_continues_where_the_socket_has_stopped(int length, bool isClosed, bool usesPipe)
    {
        var cancel = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient { ReceiveBufferSize = 65536 };
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint, cancel);
        using var socket = await listener.AcceptSocketAsync(cancel);
        socket.SendBufferSize = 65536;
        using var piped = new MemoryStream();
        var sender = new DirectSender(socket, PipeWriter.Create(piped));
        var data = RandomNumberGenerator.GetBytes(length);
        if (isClosed)
        {
            socket.Close();
        }

        await sender.WriteAsync(data.AsMemory(..^10), cancel);

        // The socket has room again for the last bytes, but they must not overtake those in the pipe.
        using var received = new MemoryStream();
        var first = new byte[length - 10 - piped.Length];
        await client.GetStream().ReadExactlyAsync(first, cancel);
        await sender.WriteAsync(data.AsMemory(^10..), cancel);
        socket.Close();
        await client.GetStream().CopyToAsync(received, cancel);

        byte[] all = [.. first, .. received.ToArray(), .. piped.ToArray()];
        Assert.True(data.AsSpan().SequenceEqual(all));
        Assert.Equal(usesPipe, piped.Length > 0);
    }
}
