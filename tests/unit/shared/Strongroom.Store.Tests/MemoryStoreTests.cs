namespace Strongroom.Store.Tests;

public sealed class MemoryStoreTests : StoreContract
{
    private protected override ValueTask<IStore> CreateAsync() => ValueTask.FromResult<IStore>(new MemoryStore());
}
