using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace Strongroom.Aws.Tests.Serving;

/// <summary>Clients that know the id of an access key but not its secret, and send only a part of the announced body.</summary>
[Collection(typeof(Alone))]
public sealed class UnfinishedBodyTests(ServedApi api)
{
    private const int Sent = 500_000;

    // Together the bodies are larger than the server's memory limit for incomplete bodies.
    private const int Uploads = 100;

    /// <summary>The memory limit applies to the whole process, so these uploads would displace those of other tests.</summary>
    [CollectionDefinition(DisableParallelization = true)]
    public sealed class Alone;

    [Fact]
    public async Task Oldest_incomplete_bodies_are_refused_first_and_other_requests_are_served()
    {
        var connections = new List<TcpClient>();
        try
        {
            for (var i = 0; i < Uploads; i++)
            {
                connections.Add(await BeginAsync());
            }

            var answer = new byte[4096];
            var text = Encoding.UTF8.GetString(answer, 0, await connections[0].GetStream().ReadAsync(answer, TestContext.Current.CancellationToken));
            Assert.Contains("ThrottlingException", text, StringComparison.Ordinal);
            Assert.False(connections[^1].GetStream().DataAvailable);
            Assert.Equal(200, (await new TestRequest { Key = api.Admin }.SendAsync(api.Url)).Status);
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    private async Task<TcpClient> BeginAsync()
    {
        var connection = new TcpClient();
        await connection.ConnectAsync(api.Url.Host, api.Url.Port, TestContext.Current.CancellationToken);
        var time = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
        var headers =
            $"POST / HTTP/1.1\r\nHost: {api.Url.Authority}\r\nX-Amz-Target: BaldrApiService.DescribeClusters\r\nX-Amz-Date: {time}\r\n"
            + $"Authorization: AWS4-HMAC-SHA256 Credential={api.Admin.Id}/{time[..8]}/{ServedApi.Region}/cloudhsm/aws4_request, SignedHeaders=host;x-amz-date;x-amz-target, Signature={new string('0', 64)}\r\nContent-Length: {Sent + 1}\r\nExpect: 100-continue\r\n\r\n";
        var (stream, cancel) = (connection.GetStream(), TestContext.Current.CancellationToken);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(headers), cancel);

        // The server sends this when it begins to read the body. So its handlers start in the order of the uploads.
        var expected = "HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray();
        var answer = new byte[expected.Length];
        await stream.ReadExactlyAsync(answer, cancel);
        Assert.Equal(expected, answer);
        await stream.WriteAsync(Encoding.ASCII.GetBytes(new string('x', Sent)), cancel);
        return connection;
    }
}
