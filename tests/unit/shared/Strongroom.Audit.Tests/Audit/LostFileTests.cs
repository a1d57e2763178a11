using Strongroom.Hsm.Audit;

namespace Strongroom.Audit.Tests.Audit;

/// <summary>If the log's file is removed while it is in use, the log reports it, because later events would be lost.</summary>
public sealed class LostFileTests : IAsyncLifetime
{
    private readonly TestLog _log = new(options => options with { HeadInterval = TimeSpan.FromMilliseconds(20) });

    public async ValueTask InitializeAsync()
    {
        await _log.OpenAsync();
        _log.Sign(1, count: 10);
        await _log.Log.SettleAsync();
    }

    public ValueTask DisposeAsync() => _log.DisposeAsync();

    [Fact]
    [SystemTest(Needs.RealTime)]
    public async Task Unchanged_log_continues_in_new_segments()
    {
        _log.Sign(1, count: 45_000);
        await _log.Log.SettleAsync();
        await RealTime.PassAsync(300);
        Assert.True(_log.Segments().Count > 3);
        Assert.False(_log.Log.Broken.IsCompleted);
    }

    [Theory]
    [InlineData("removed")]
    [InlineData("replaced")]
    [InlineData("renamed")]
    [InlineData("cut")]
    public async Task Error_names_the_damaged_file(string change)
    {
        // After this head, the log's loop has nothing to write while the file is changed.
        await _log.Log.SignHeadAsync(TestContext.Current.CancellationToken);
        var path = _log.Segments().Last(segment => new FileInfo(segment.Path).Length > 0).Path;
        switch (change)
        {
            case "removed":
                File.Delete(path);
                break;
            case "replaced":
                File.Copy(path, path + ".copy");
                File.Move(path + ".copy", path, overwrite: true);
                break;
            case "renamed":
                File.Move(path, path + ".away");
                break;
            default:
                using (var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
                {
                    RandomAccess.SetLength(file, 100);
                }

                break;
        }

        if (change == "cut")
        {
            // The log must report this even if events are written immediately afterwards.
            _log.Sign(20);
            await Record.ExceptionAsync(async () => await _log.Log.SettleAsync());
        }

        var cause = Assert.IsType<AuditFailedException>(await _log.Log.Broken.WaitAsync(Waiting.Limit, TestContext.Current.CancellationToken));
        Assert.StartsWith(path, cause.Message, StringComparison.Ordinal);
    }
}
