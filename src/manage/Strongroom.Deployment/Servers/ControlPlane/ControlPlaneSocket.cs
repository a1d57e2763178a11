using System.Net.Sockets;
using System.Text;
using Strongroom.Aws;
using Strongroom.Client;
using Strongroom.Deployment.Processes;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>
/// Carries <see cref="ControlRequests"/> between processes, one for each connection. A request is a line with its name, a space and its input. The answer is a
/// line with the kind of failure, followed by the message. After an empty line, the output follows. A caller cancels by closing the connection.
/// </summary>
public static class ControlPlaneSocket
{
    internal const int MaxRequest = 1 << 20;
    private const int MaxConnections = 256;
    private const string Unreachable = "unreachable";
    private const string DiskFailure = "disk";
    private const string ApiErrorPrefix = "aws:";
    private const string Failed = "failed";
    private static readonly TimeSpan ArrivesWithin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BlocksAtMost = TimeSpan.FromSeconds(30);

    /// <summary>Serves until it is stopped. Callers can connect as soon as this method has returned a task.</summary>
    /// <param name="guest">The id of another Unix user that may call, besides the user of this process.</param>
    public static async Task ServeAsync(string socket, ControlAnswers answers, uint? guest, Action<Exception> failed, CancellationToken stop)
    {
        using var server = new UnixSocketServer(socket, backlog: int.MaxValue);
        await server.ServeAsync(AnswerKnownUserAsync, MaxConnections, failed, stop);

        Task AnswerKnownUserAsync(Socket connection, CancellationToken cancel)
        {
            UnixUser.RequirePeer(connection, guest);
            return Task.Run(() => AnswerAsync(connection, answers, cancel), cancel).WaitAsync(cancel);
        }
    }

    internal static async Task<byte[]> AskAsync(string socket, string name, byte[] input, CancellationToken cancel)
    {
        byte[] answer;
        try
        {
            answer = await UnixSocketClient.AskAsync(socket, EncodeRequest(name, input), cancel);
        }
        catch (Exception lost) when (lost is SocketException or IOException)
        {
            throw NoAnswerError(lost);
        }

        return ReadOutputOrThrow(answer);
    }

    internal static byte[] Ask(string socket, string name, byte[] input)
    {
        byte[] answer;
        try
        {
            answer = UnixSocketClient.Ask(socket, EncodeRequest(name, input), BlocksAtMost);
        }
        catch (Exception lost) when (lost is SocketException or IOException)
        {
            throw NoAnswerError(lost);
        }

        return ReadOutputOrThrow(answer);
    }

    internal static RefusalException NoAnswerError(Exception? cause) =>
        new("The control plane of this machine does not answer. Try again, or run: strongroom status", inner: cause);

    private static byte[] EncodeRequest(string name, byte[] input) => [.. Encoding.ASCII.GetBytes(name), (byte)' ', .. input, (byte)'\n'];

    // The first line is empty after a success. Otherwise it names the kind of failure, and the message follows.
    private static byte[] ReadOutputOrThrow(byte[] answer)
    {
        var endOfKind = Array.IndexOf(answer, (byte)'\n');
        if (endOfKind < 0)
        {
            throw NoAnswerError(cause: null);
        }

        if (endOfKind == 0)
        {
            return answer[1..];
        }

        var kind = Encoding.UTF8.GetString(answer, 0, endOfKind);
        var message = Encoding.UTF8.GetString(answer.AsSpan(endOfKind + 1));
        throw kind switch
        {
            Unreachable => new HsmUnreachableException(message, mayHaveTakenEffect: false),
            DiskFailure => new IOException(message),
            Failed => new RefusalException(message),
            _ => new AwsException(kind[ApiErrorPrefix.Length..], message),
        };
    }

    private static async Task AnswerAsync(Socket connection, ControlAnswers answers, CancellationToken stop)
    {
        using var stream = new NetworkStream(connection);
        using var callDeadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            callDeadline.CancelAfter(ArrivesWithin);
            if (await ReadLineAsync(stream, callDeadline.Token) is not { } line)
            {
                return;
            }

            callDeadline.CancelAfter(Timeout.InfiniteTimeSpan);

            // The caller sends nothing after its request, so this read ends when the caller disconnects.
            var callerLeft = stream.ReadAsync(new byte[1], stop).AsTask();
            var answering = RunAndEncodeAsync(answers, line, callDeadline.Token);
            if (await Task.WhenAny(answering, callerLeft) == callerLeft)
            {
                await callDeadline.CancelAsync();
            }

            await stream.WriteAsync(await answering, callDeadline.Token);
            connection.Shutdown(SocketShutdown.Send);
            await callerLeft;
        }
        catch (Exception gone) when (gone is SocketException or IOException or OperationCanceledException)
        {
            // Nobody waits for the answer.
        }
    }

    // Returns null if the caller has left, or if the line is too long.
    private static async Task<byte[]?> ReadLineAsync(NetworkStream stream, CancellationToken cancel)
    {
        using var line = new MemoryStream();
        var piece = new byte[4096];
        int count;
        while (line.Length <= MaxRequest && (count = await stream.ReadAsync(piece, cancel)) > 0)
        {
            line.Write(piece, 0, count);
            if (piece[count - 1] == '\n')
            {
                return line.ToArray();
            }
        }

        return null;
    }

    private static async Task<byte[]> RunAndEncodeAsync(ControlAnswers answers, byte[] line, CancellationToken cancel)
    {
        try
        {
            var endOfName = Math.Max(0, Array.IndexOf(line, (byte)' '));
            var name = Encoding.ASCII.GetString(line, 0, endOfName);
            return [(byte)'\n', .. await answers.RunAsync(name, line.AsMemory(endOfName), cancel)];
        }
        catch (Exception failure)
        {
            // Whatever fails, the caller gets the cause and logs it.
            var kind = failure switch
            {
                AwsException refusal => ApiErrorPrefix + refusal.Code,
                HsmUnreachableException => Unreachable,
                IOException => DiskFailure,
                _ => Failed,
            };
            return Encoding.UTF8.GetBytes($"{kind}\n{failure.Message}");
        }
    }
}
