using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Strongroom.Files;

namespace Strongroom.Aws.Records;

/// <summary>Calls from commands to this machine's servers. Each connection of a Unix socket carries one request and its answer as JSON.</summary>
public sealed class JsonSocket<TRequest, TAnswer>(JsonTypeInfo<TRequest> requests, JsonTypeInfo<TAnswer> answers, TimeSpan answerWithin)
    where TRequest : class
    where TAnswer : class
{
    /// <summary>Answers one connection of a <see cref="UnixSocketServer"/>.</summary>
    public async Task AnswerAsync(Socket connection, Func<TRequest, CancellationToken, Task<TAnswer>> answer, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(answerWithin);
        try
        {
            if (await JsonSerializer.DeserializeAsync(stream, requests, deadline.Token) is { } request)
            {
                await JsonSerializer.SerializeAsync(stream, await answer(request, deadline.Token), answers, deadline.Token);
            }
        }
        catch (Exception error) when (error is IOException or JsonException or OperationCanceledException)
        {
            // The caller has disconnected, sent invalid JSON or run out of time, or the server is stopping.
        }
    }

    /// <returns>The answer, or null. If IsSent is true, the request may have been carried out even without an answer.</returns>
    public async Task<(TAnswer? Answer, bool IsSent)> AskAsync(string path, TRequest request, CancellationToken cancel)
    {
        using var socket = Connect(path);
        if (socket is null)
        {
            return (null, false);
        }

        using var stream = new NetworkStream(socket);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(answerWithin);
        try
        {
            await JsonSerializer.SerializeAsync(stream, request, requests, deadline.Token);
            socket.Shutdown(SocketShutdown.Send);
            return (await JsonSerializer.DeserializeAsync(stream, answers, deadline.Token), true);
        }
        catch (Exception lost) when (lost is (SocketException or IOException or JsonException or OperationCanceledException) && !cancel.IsCancellationRequested)
        {
            return (null, true);
        }
    }

    /// <summary>Returns null if no process accepts connections at the path.</summary>
    public Socket? Connect(string path) => File.Exists(path) ? UnixSocketClient.TryConnect(path) : null;
}
