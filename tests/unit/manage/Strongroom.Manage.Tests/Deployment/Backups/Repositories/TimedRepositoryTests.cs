using Strongroom.Deployment.Backups.Repositories;
using Strongroom.Deployment.Disk.Backups;
using static Strongroom.Manage.Tests.Deployment.Backups.BackupSite;

namespace Strongroom.Manage.Tests.Deployment.Backups.Repositories;

public sealed class TimedRepositoryTests
{
    [Theory]
    [InlineData(false, false, 30)]
    [InlineData(true, false, 120)]
    [InlineData(false, true, 120)]
    public async Task Silent_repository_fails_at_the_limit_of_the_request(bool withVersions, bool hasManyFiles, int seconds)
    {
        var clock = new TestClock();
        using var repository = new TimedRepository(new FolderRepository("unused"), "place", clock) { HasManyFiles = hasManyFiles, AwaitAnswer = HangAsync };

        var listing = repository.ListAsync(withVersions, Cancel);
        Assert.Equal(TimeSpan.FromSeconds(seconds), await clock.NextWaitAsync());
        clock.Advance(TimeSpan.FromSeconds(seconds));

        Assert.StartsWith("place has not answered", (await Assert.ThrowsAsync<IOException>(() => listing)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cancellation_by_the_caller_is_not_a_failure_of_the_repository()
    {
        using var stop = new CancellationTokenSource();
        using var repository = new TimedRepository(new FolderRepository("unused"), "place", new TestClock()) { AwaitAnswer = HangAsync };

        var listing = repository.ListAsync(withVersions: false, stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listing);
    }

    [Fact]
    public async Task Missing_permission_is_a_failure_of_the_repository()
    {
        using var repository = new TimedRepository(new FolderRepository("unused"), "place", new TestClock())
        {
            AwaitAnswer = _ => throw new UnauthorizedAccessException("denied"),
        };

        Assert.Equal("denied", (await Assert.ThrowsAsync<IOException>(() => repository.ListAsync(withVersions: false, Cancel))).Message);
    }

    [Fact]
    public async Task Transfer_can_exceed_the_limit_while_data_moves()
    {
        var clock = new TestClock();
        using var folder = new TemporaryDirectory();
        using var repository = new TimedRepository(new FolderRepository(folder.Path), "place", clock);
        using var source = new SlowStream(clock);
        using var target = new SlowStream(clock);
        source.SetLength(300_000);

        await repository.PutAsync("a", source, Cancel);
        await repository.GetAsync("a", null, target, Cancel);

        Assert.Equal(300_000, target.Length);
    }

    [Theory]
    [InlineData("write a", 30)]
    [InlineData("read a", 30)]
    [InlineData("delete a", 30)]
    [InlineData("delete 2 files", 120)]
    public async Task Failure_names_the_silent_request_and_its_limit(string request, int seconds)
    {
        var clock = new TestClock();
        using var repository = new TimedRepository(new FolderRepository("unused"), "place", clock) { AwaitAnswer = HangAsync };

        var running = request switch
        {
            "write a" => repository.PutAsync("a", Stream.Null, Cancel),
            "read a" => repository.GetAsync("a", null, Stream.Null, Cancel),
            "delete a" => repository.DeleteAsync("a", Cancel),
            _ => repository.DeleteBatchAsync(["a", "b"], Cancel),
        };
        clock.Advance(await clock.NextWaitAsync());

        Assert.Equal($"place has not answered the request to {request} for {seconds} s.", (await Assert.ThrowsAsync<IOException>(() => running)).Message);
    }

    [Theory]
    [InlineData("list")]
    [InlineData("write")]
    [InlineData("read")]
    [InlineData("delete")]
    [InlineData("batch")]
    public async Task Request_that_never_returns_is_cancelled_and_left_behind(string request)
    {
        var clock = new TestClock();
        using var stuck = new StuckRepository();
        using (var repository = new TimedRepository(stuck, "place", clock))
        {
            var running = request switch
            {
                "list" => repository.ListAsync(withVersions: false, Cancel),
                "write" => repository.PutAsync("a", Stream.Null, Cancel),
                "read" => repository.GetAsync("a", null, Stream.Null, Cancel),
                "delete" => repository.DeleteAsync("a", Cancel),
                _ => repository.DeleteBatchAsync(["a", "b"], Cancel),
            };
            var token = await stuck.Called.Task.WaitAsync(Cancel);
            clock.Advance(TimeSpan.FromMinutes(2));

            await Assert.ThrowsAsync<IOException>(() => running);
            Assert.True(token.IsCancellationRequested);
        }

        Assert.True(stuck.IsDisposed);
    }

    private static Task HangAsync(CancellationToken cancel) => new TaskCompletionSource().Task.WaitAsync(cancel);

    /// <summary>Ignores cancellation, as a mounted folder does when its server is gone.</summary>
    private sealed class StuckRepository : IBackupRepository
    {
        public TaskCompletionSource<CancellationToken> Called { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsDisposed { get; private set; }

        public Task<IReadOnlyList<StoredFile>> ListAsync(bool withVersions, CancellationToken cancel) => StickAsync<IReadOnlyList<StoredFile>>(cancel);

        public Task PutAsync(string name, Stream content, CancellationToken cancel) => StickAsync<bool>(cancel);

        public Task GetAsync(string name, string? version, Stream target, CancellationToken cancel) => StickAsync<bool>(cancel);

        public Task DeleteAsync(string name, CancellationToken cancel) => StickAsync<bool>(cancel);

        public Task<string[]> DeleteBatchAsync(string[] names, CancellationToken cancel) => StickAsync<string[]>(cancel);

        public void Dispose() => IsDisposed = true;

        private Task<T> StickAsync<T>(CancellationToken cancel)
        {
            Called.SetResult(cancel);
            return new TaskCompletionSource<T>().Task;
        }
    }

    private sealed class SlowStream(TestClock clock) : MemoryStream
    {
        public override int Read(byte[] buffer, int offset, int count)
        {
            clock.Advance(TimeSpan.FromSeconds(29));
            return base.Read(buffer, offset, count);
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            clock.Advance(TimeSpan.FromSeconds(29));
            base.Write(buffer, offset, count);
        }
    }
}
