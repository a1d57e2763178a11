using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Strongroom.Aws.Delegation;

/// <summary>
/// The Unix socket between the console and the APIs' server. Each connection carries one call and its answer as JSON. Only the deployment's owner can
/// connect. That user can read all access keys anyway, so the server believes which person a call names.
/// </summary>
public static class DelegationSocket
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(10);

    /// <summary>Serves until it is stopped.</summary>
    /// <param name="path">The socket's path.</param>
    /// <param name="answer">Must not throw. Its token is cancelled when the console no longer waits.</param>
    /// <param name="stop">Stops the server.</param>
    public static async Task ServeAsync(string path, Func<DelegatedCall, CancellationToken, Task<DelegatedAnswer>> answer, CancellationToken stop)
    {
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        File.Delete(path);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite); // before Listen, so nobody else can connect in between
        listener.Listen();
        try
        {
            while (true)
            {
                var connection = await listener.AcceptAsync(stop).ConfigureAwait(false);
                _ = Task.Run(() => AnswerAsync(connection, answer, stop), CancellationToken.None);
            }
        }
        finally
        {
            File.Delete(path);
        }
    }

    public static async Task<DelegatedAnswer> AskAsync(string path, DelegatedCall call, CancellationToken cancel)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), deadline.Token).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(call, DelegationJson.Default.DelegatedCall), (byte)'\n'];
            await stream.WriteAsync(line, deadline.Token).ConfigureAwait(false);
            return (await JsonSerializer.DeserializeAsync(stream, DelegationJson.Default.DelegatedAnswer, deadline.Token).ConfigureAwait(false))!;
        }
        catch (Exception failed)
            when (failed is SocketException or IOException or JsonException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return new DelegatedAnswer(null, "ServiceUnavailable", "The server of the APIs does not answer. Try again, or run: strongroom status");
        }
    }

    private static async Task AnswerAsync(Socket connection, Func<DelegatedCall, CancellationToken, Task<DelegatedAnswer>> answer, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection, ownsSocket: true);
        using var reader = new StreamReader(stream);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            var line = await reader.ReadLineAsync(deadline.Token).ConfigureAwait(false);
            var call = JsonSerializer.Deserialize(line ?? "", DelegationJson.Default.DelegatedCall)!;

            // The console sends nothing more, so this read ends when the console leaves. The answer is computed on another thread, because it may block.
            var left = stream.ReadAsync(new byte[1], deadline.Token).AsTask();
            var answering = Task.Run(() => answer(call, deadline.Token), CancellationToken.None);
            if (await Task.WhenAny(answering, left).ConfigureAwait(false) == left)
            {
                await deadline.CancelAsync().ConfigureAwait(false);
            }

            await JsonSerializer
                .SerializeAsync(stream, await answering.ConfigureAwait(false), DelegationJson.Default.DelegatedAnswer, deadline.Token)
                .ConfigureAwait(false);
            connection.Shutdown(SocketShutdown.Send);
        }
        catch (Exception left) when (left is SocketException or IOException or JsonException or OperationCanceledException)
        {
            // Nobody waits for the answer.
        }
    }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DelegatedCall))]
[JsonSerializable(typeof(DelegatedAnswer))]
internal sealed partial class DelegationJson : JsonSerializerContext;
