using Strongroom.HsmHost.Clusters;
using Strongroom.HsmHost.State;
using Strongroom.Store;

namespace Strongroom.HsmHost.Backups;

public sealed class RestoreClaimTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Only_the_HSM_that_began_a_restore_continues_it(int written)
    {
        using var folder = new TestFolder();
        var place = new StoreLocation(folder.File("store.db"));
        var (first, second) = (new RestoreClaim("first", folder.File("first")), new RestoreClaim("second", folder.File("second")));
        string[] paths = ["cluster", "head", "users/admin"];
        var pages = paths.Select(IReadOnlyList<StoredRecord> (path) => [new(path, "x"u8.ToArray(), default)]).ToAsyncEnumerable();
        await using (var interrupted = await place.OpenOrCreateAsync(Cancel))
        {
            Assert.True(await first.TryTakeAsync(interrupted, Cancel));
            await StoreCopy.WriteAsync(interrupted, pages.Take(written), Cancel);
        }

        // In the second round, the store is complete.
        for (var round = 0; round < 2; round++)
        {
            var refused = await Assert.ThrowsAsync<StateException>(() => place.FillAsync(() => pages, second, Cancel));
            Assert.Contains("another HSM", refused.Message, StringComparison.Ordinal);
            await place.FillAsync(() => pages, first, Cancel);
        }

        await using var store = await place.OpenAsync(Cancel);
        Assert.Equal(paths, (await store.ReadAsync(new(""), Cancel)).Records!.Select(record => record.Path));
    }
}
