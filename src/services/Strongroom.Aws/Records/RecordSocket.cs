using System.Net.Sockets;
using System.Text.Json.Serialization;
using Strongroom.Aws.Identities;
using Strongroom.Files;

namespace Strongroom.Aws.Records;

/// <summary>The Unix socket through which commands and the console reach the <see cref="IRecordKeeper"/>. Only the deployment's owner can connect.</summary>
/// <param name="findPath">Called for each request.</param>
public sealed class RecordSocket(Func<string> findPath) : IRecordKeeper
{
    private static readonly JsonSocket<CommitRequest, CommitAnswer> Calls = new(
        RecordSocketJson.Default.CommitRequest,
        RecordSocketJson.Default.CommitAnswer,
        TimeSpan.FromMinutes(2)
    );

    public RecordSocket(string path)
        : this(() => path) { }

    /// <summary>Answers one connection of a <see cref="UnixSocketServer"/>.</summary>
    /// <param name="run">Runs an operation. It may block.</param>
    public static Task AnswerAsync(IRecordKeeper keeper, Func<IdentityOperation, Dictionary<string, string>> run, Socket connection, CancellationToken stop) =>
        Calls.AnswerAsync(
            connection,
            async (request, cancel) =>
            {
                Requester.Current = request.Requester;
                return request.Operation is { } operation
                    ? await Task.Factory.StartNew(() => RunOperation(() => run(operation)), cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                    : await keeper.CommitAsync(request.Version, request.Writes ?? [], cancel);
            },
            stop
        );

    public static bool Listens(string path)
    {
        using var socket = Calls.Connect(path);
        return socket is not null;
    }

    public Task<CommitAnswer> CommitAsync(long version, RecordWrite[] writes, CancellationToken cancel) =>
        AskAsync(new CommitRequest(version, writes, Operation: null), cancel);

    /// <summary>Asks the servers to run an operation. They keep all records in memory, so many users don't slow it.</summary>
    /// <returns>The output. Null if the servers do not run.</returns>
    /// <exception cref="IdentityException">The operation is refused, or was not committed.</exception>
    public async Task<Dictionary<string, string>?> RunAsync(IdentityOperation operation, CancellationToken cancel)
    {
        var answer = await AskAsync(new(Version: 0, Writes: [], operation), cancel);
        return answer.Outcome == CommitOutcome.Failed ? throw new IdentityException(answer.Cause) : answer.Output;
    }

    private static CommitAnswer RunOperation(Func<Dictionary<string, string>> run)
    {
        try
        {
            return new(CommitOutcome.Committed) { Output = run() };
        }
        catch (Exception refusal) when (refusal is IdentityException or IOException or UnauthorizedAccessException)
        {
            return new(CommitOutcome.Failed, refusal.Message);
        }
    }

    private async Task<CommitAnswer> AskAsync(CommitRequest request, CancellationToken cancel) =>
        await Calls.AskAsync(findPath(), request with { Requester = Requester.Current }, cancel) switch
        {
            ({ } answer, _) => answer,
            (_, IsSent: false) => new(CommitOutcome.Away, "the servers of this machine do not run"),
            // The request was sent but not answered. That is harmless only if it changes nothing.
            _ when request is { Writes: [], Operation: null } => new(CommitOutcome.Away, "the servers of this machine did not answer"),
            _ => new(CommitOutcome.Failed, "The servers of this machine did not answer. The change may have been made: check that when they run."),
        };
}

internal sealed record CommitRequest(long Version, RecordWrite[] Writes, IdentityOperation? Operation, string? Requester = null);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(CommitRequest))]
[JsonSerializable(typeof(CommitAnswer))]
internal sealed partial class RecordSocketJson : JsonSerializerContext;
