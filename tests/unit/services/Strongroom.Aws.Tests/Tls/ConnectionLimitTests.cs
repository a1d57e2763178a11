using System.Text;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Tls;
using Strongroom.Files;

namespace Strongroom.Aws.Tests.Tls;

public sealed class ConnectionLimitTests
{
    private readonly TaskCompletionSource _waits = new(TaskCreationOptions.RunContinuationsAsynchronously),
        _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // The limits are 3 connections, and 2 from one address. The letter in a name is the address.
    // Steps: "a1" connects, "a1+" begins a request, "a1-" ends it, and "a1!" disconnects.
    [Theory]
    [InlineData("a1 b1 c1", "")]
    [InlineData("a1 b1 c1 d1 e1", "closed a1, closed b1")]
    [InlineData("a1 b1 c1 a1+ d1", "closed b1")]
    [InlineData("a1 b1 c1 a1+ a1- d1 e1 f1", "closed b1, closed c1, closed a1")]
    [InlineData("a1 b1 c1 a1+ b1+ c1+ d1", "refused d1")]
    [InlineData("a1 b1 c1 b1! d1", "")]
    [InlineData("a1 b1 c1 d1 a1+ a1- a1! e1", "closed a1, late a1, closed b1")]
    [InlineData("b1 a1 a2 a3", "closed a1")]
    [InlineData("b1 a1 a2 a1+ a2+ a3", "refused a3")]
    [InlineData("a1 a2 a1! a3", "")]
    public void New_connection_replaces_the_oldest_idle_one(string steps, string expected)
    {
        var (open, known, events) = (new OpenConnections(3, 2), new Dictionary<string, OpenConnections.Connection>(), new List<string>());
        foreach (var step in steps.Split(' '))
        {
            var name = step[..2];
            switch (step[2..])
            {
                case "" when open.Admit(() => events.Add($"closed {name}"), name[..1]) is { } admitted:
                    known[name] = admitted;
                    break;
                case "":
                    events.Add($"refused {name}");
                    break;
                case "+" when !known[name].BeginRequest():
                    events.Add($"late {name}");
                    break;
                case "-":
                    known[name].EndRequest();
                    break;
                case "!":
                    known[name].Dispose();
                    break;
            }
        }

        Assert.Equal(expected, string.Join(", ", events));
        Assert.Equal((Count("closed"), Count("refused")), (open.Read().Evicted, open.Read().Refused));

        ulong Count(string kind) => (ulong)events.Count(one => one.StartsWith(kind, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("before its handshake")]
    [InlineData("before its first request")]
    [InlineData("after a request")]
    public async Task Full_web_server_closes_an_idle_connection_and_keeps_a_busy_one(string idleSince)
    {
        await using var server = await HttpsServer.StartAsync(certificate => new TlsServer(certificate), AnswerAsync, maxConnections: 2);
        await using var busy = await server.ConnectAsync();
        var waiting = AskAsync(busy, "/wait");
        await _waits.Task.WaitAsync(Cancel);
        await using Stream idle = idleSince == "before its handshake" ? await server.ConnectWithoutTlsAsync() : await server.ConnectAsync();
        Assert.True(idleSince != "after a request" || await AskAsync(idle, "/"));

        // The server may see the connections in another order, or the end of the request later than the client.
        var closing = ReadAsync(idle);
        var isServed = false;
        for (var attempt = 0; attempt < 100 && !(isServed && closing.IsCompleted); attempt++)
        {
            isServed |= await CallAsync(server);
        }

        Assert.True(isServed);
        Assert.Equal("", await closing.WaitAsync(TimeSpan.FromMinutes(1), Cancel));
        _released.SetResult();
        Assert.True(await waiting);
        Assert.Empty(server.Errors);
    }

    [Fact]
    public async Task Full_web_server_refuses_a_connection_when_none_is_idle()
    {
        await using var server = await HttpsServer.StartAsync(certificate => new TlsServer(certificate), AnswerAsync, maxConnections: 1);
        await using var busy = await server.ConnectAsync();
        var waiting = AskAsync(busy, "/wait");
        await _waits.Task.WaitAsync(Cancel);
        Assert.False(await CallAsync(server));
        Assert.Equal([new("test-connections", Used: 1, Max: 1, Evicted: 0, Refused: 1)], server.Load.ReadLimits());
        _released.SetResult();
        Assert.True(await waiting);
    }

    private static async Task<bool> CallAsync(HttpsServer server)
    {
        try
        {
            await using var caller = await server.ConnectAsync();
            return await AskAsync(caller, "/");
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task<bool> AskAsync(Stream connection, string path)
    {
        await connection.WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: a\r\n\r\n"), Cancel);
        return (await ReadAsync(connection)).StartsWith("HTTP/1.1 200", StringComparison.Ordinal);
    }

    // Empty if the server has closed the connection.
    private static async Task<string> ReadAsync(Stream connection)
    {
        var received = new byte[1024];
        try
        {
            return Encoding.ASCII.GetString(received, 0, await connection.ReadAsync(received, Cancel));
        }
        catch (IOException)
        {
            return "";
        }
    }

    private Task AnswerAsync(HttpContext http) => http.Request.Path == "/wait" && _waits.TrySetResult() ? _released.Task : Task.CompletedTask;
}
