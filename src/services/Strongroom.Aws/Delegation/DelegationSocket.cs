using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Strongroom.Files;

namespace Strongroom.Aws.Delegation;

/// <summary>
/// The Unix socket between the console and the APIs' server. Each connection carries one call and its answer as JSON. Only the deployment's owner can
/// connect. That user can read all access keys anyway, so the server believes which person a call names.
/// For a permitted operation, the server first sends an empty line. The console then acts and sends the outcome.
/// </summary>
public static class DelegationSocket
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromMinutes(10);

    /// <summary>Answers a call. Must not throw.</summary>
    /// <param name="letAct">Lets the console do an operation. Returns null if the console does not report the outcome.</param>
    /// <param name="cancel">Cancelled when the console no longer waits.</param>
    public delegate Task<DelegatedAnswer> Answerer(DelegatedCall call, Func<Task<OperationOutcome?>> letAct, CancellationToken cancel);

    public static async Task ServeAsync(string path, Answerer answer, CancellationToken stop)
    {
        using var server = new UnixSocketServer(path, backlog: int.MaxValue);
        await server.ServeAsync(AnswerUntilStoppedAsync, maxConnections: int.MaxValue, ExceptionDispatchInfo.Throw, stop);
        stop.ThrowIfCancellationRequested();

        // An answer may block, and must not delay the server's stop.
        Task AnswerUntilStoppedAsync(Socket connection, CancellationToken stopping) =>
            Task.Run(() => AnswerAsync(connection, answer, stopping), stopping).WaitAsync(stopping);
    }

    /// <summary>Sends a call from the console, and returns the server's answer, or ServiceUnavailable.</summary>
    /// <param name="operation">Optional work that the console runs if the server permits it. Must not throw.</param>
    public static async Task<DelegatedAnswer> AskAsync(string path, DelegatedCall call, Func<Task<OperationOutcome>>? operation, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            using var socket = await UnixSocketClient.ConnectAsync(path, deadline.Token);
            using var stream = new NetworkStream(socket);
            await WriteLineAsync(stream, JsonSerializer.SerializeToUtf8Bytes(call, DelegationJson.Default.DelegatedCall), deadline.Token);
            if (operation is not null)
            {
                using var reader = new StreamReader(stream, leaveOpen: true);
                var refusal = await reader.ReadLineAsync(deadline.Token);
                if (refusal is not "") // An empty line permits the operation.
                {
                    return JsonSerializer.Deserialize(refusal ?? "", DelegationJson.Default.DelegatedAnswer)!;
                }

                var outcome = JsonSerializer.SerializeToUtf8Bytes(await operation(), DelegationJson.Default.OperationOutcome);
                await WriteLineAsync(stream, outcome, deadline.Token);
            }

            return (await JsonSerializer.DeserializeAsync(stream, DelegationJson.Default.DelegatedAnswer, deadline.Token))!;
        }
        catch (Exception failed)
            when ((failed is SocketException or IOException or JsonException or OperationCanceledException) && !cancel.IsCancellationRequested)
        {
            return new DelegatedAnswer(Output: null, "ServiceUnavailable", "The server of the APIs does not answer. Try again, or run: strongroom status");
        }
    }

    private static async Task AnswerAsync(Socket connection, Answerer answer, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection);
        using var reader = new StreamReader(stream);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(AnswerWithin);
        try
        {
            var line = await reader.ReadLineAsync(deadline.Token);
            var call = JsonSerializer.Deserialize(line ?? "", DelegationJson.Default.DelegatedCall)!;

            // For an Act, the console's next line is the outcome. For other kinds, this read detects a disconnect.
            var nextLine = reader.ReadLineAsync(deadline.Token).AsTask();
            Task<OperationOutcome?> PermitAsync() => PermitAndAwaitOutcomeAsync(stream, nextLine, deadline.Token);

            // Use another thread, because computing the answer may block.
            var answering = Task.Run(() => answer(call, PermitAsync, deadline.Token), CancellationToken.None);
            if (call.Kind != DelegatedKind.Act && await Task.WhenAny(answering, nextLine) == nextLine)
            {
                await deadline.CancelAsync(); // The console has left.
            }

            await JsonSerializer.SerializeAsync(stream, await answering, DelegationJson.Default.DelegatedAnswer, deadline.Token);
            connection.Shutdown(SocketShutdown.Send);
        }
        catch (Exception failure) when (failure is SocketException or IOException or JsonException or OperationCanceledException)
        {
            // Nobody waits for the answer.
        }
    }

    private static async Task<OperationOutcome?> PermitAndAwaitOutcomeAsync(NetworkStream stream, Task<string?> outcomeLine, CancellationToken cancel)
    {
        try
        {
            await WriteLineAsync(stream, [], cancel); // An empty line tells the console to act.
            return JsonSerializer.Deserialize(await outcomeLine ?? "", DelegationJson.Default.OperationOutcome);
        }
        catch (Exception failure) when (failure is SocketException or IOException or JsonException or OperationCanceledException)
        {
            return null; // The console has not reported an outcome.
        }
    }

    private static ValueTask WriteLineAsync(NetworkStream stream, byte[] json, CancellationToken cancel) =>
        stream.WriteAsync((byte[])[.. json, (byte)'\n'], cancel);
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(DelegatedCall))]
[JsonSerializable(typeof(DelegatedAnswer))]
[JsonSerializable(typeof(byte[]))] // for the Plaintexts in an output
[JsonSerializable(typeof(OperationOutcome))]
internal sealed partial class DelegationJson : JsonSerializerContext;
