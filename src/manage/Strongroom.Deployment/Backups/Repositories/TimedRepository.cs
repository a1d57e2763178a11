using System.Globalization;

namespace Strongroom.Deployment.Backups.Repositories;

/// <summary>
/// Gives up a request when the repository has moved no data for some time. A large file can take as long as it needs. A call to a mounted folder can't be
/// cancelled, so each request runs on a thread of the pool, and is left behind.
/// </summary>
/// <param name="place">Names the repository in messages.</param>
internal sealed class TimedRepository(IBackupRepository repository, string place, TimeProvider time) : IBackupRepository
{
    public static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(30);

    // A listing can have many pages.
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(2);

    public bool HasManyFiles { get; init; }

    /// <summary>Completes when a request can begin without blocking its thread for long.</summary>
    public Func<CancellationToken, Task> AwaitAnswer { get; init; } = _ => Task.CompletedTask;

    public async Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel)
    {
        IReadOnlyList<StoredFile> files = [];
        var timeout = withVersions || HasManyFiles ? ListTimeout : MaxSilence;
        await RunAsync("list its files", timeout, async (_, token) => files = await repository.ListAsync(withVersions, token), cancel);
        return files;
    }

    public Task PutAsync(string name, Stream content, CancellationToken cancel) =>
        RunAsync($"write {name}", MaxSilence, (onProgress, token) => repository.PutAsync(name, new WatchedStream(content, onProgress), token), cancel);

    public Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) =>
        RunAsync($"read {name}", MaxSilence, (onProgress, token) => repository.GetAsync(name, version, new WatchedStream(target, onProgress), token), cancel);

    public Task DeleteAsync(string name, CancellationToken cancel) =>
        RunAsync($"delete {name}", MaxSilence, (_, token) => repository.DeleteAsync(name, token), cancel);

    public async Task<string[]> DeleteBatchAsync(string[] names, CancellationToken cancel)
    {
        var remaining = names;
        await RunAsync($"delete {names.Length} files", ListTimeout, async (_, token) => remaining = await repository.DeleteBatchAsync(names, token), cancel);
        return remaining;
    }

    public void Dispose() => repository.Dispose();

    // Runs a request with a deadline. The request gets an action that restarts the deadline whenever data has moved.
    private async Task RunAsync(string request, TimeSpan within, Func<Action, CancellationToken, Task> run, CancellationToken cancel)
    {
        using var deadline = new CancellationTokenSource(within, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, deadline.Token);
        var token = linked.Token;
        try
        {
            await AwaitAnswer(token);
            await Task.Run(() => run(RestartDeadline, token), token).WaitAsync(token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new IOException(
                string.Create(CultureInfo.InvariantCulture, $"{place} has not answered the request to {request} for {within.TotalSeconds} s.")
            );
        }
        catch (UnauthorizedAccessException refusal)
        {
            throw new IOException(refusal.Message, refusal);
        }

        void RestartDeadline() => deadline.CancelAfter(within);
    }

    private sealed class WatchedStream(Stream inner, Action onProgress) : Stream
    {
        public override bool CanRead => inner.CanRead;

        public override bool CanSeek => inner.CanSeek;

        public override bool CanWrite => inner.CanWrite;

        public override long Length => inner.Length;

        public override long Position
        {
            get => inner.Position;
            set => inner.Position = value;
        }

        public override int Read(byte[] buffer, int offset, int count)
        {
            onProgress();
            return inner.Read(buffer, offset, count);
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            onProgress();
            inner.Write(buffer, offset, count);
        }

        public override long Seek(long offset, SeekOrigin origin) => inner.Seek(offset, origin);

        public override void SetLength(long value) => inner.SetLength(value);

        public override void Flush() => inner.Flush();
    }
}
