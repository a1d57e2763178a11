using Strongroom.Store;

namespace Strongroom.Simulation.Machines;

/// <summary>One machine's connection to a shared store. Every request fails while the machine is cut off.</summary>
internal sealed class StoreLink(IStore store, Host host) : IStore
{
    /// <summary>Returns <paramref name="target"/>, unless the machine is cut off.</summary>
    public static T Reach<T>(Host host, T target) => host.IsCutOff ? throw new StoreAwayException($"{host.Name} can't reach the store") : target;

    public async ValueTask<ReadPage> ReadAsync(ReadRequest request, CancellationToken cancel) => await Reach(host, store).ReadAsync(request, cancel);

    public async ValueTask<IWriteLock> TakeWriteLockAsync(CancellationToken cancel) => await Reach(host, store).TakeWriteLockAsync(cancel);

    public async ValueTask CompactAsync(Revision upTo, CancellationToken cancel) => await Reach(host, store).CompactAsync(upTo, cancel);

    public IStoreWatch Watch(string prefix, Revision after) => new LinkedWatch(store.Watch(prefix, after), host);

    public ValueTask DisposeAsync() => store.DisposeAsync();

    private sealed class LinkedWatch(IStoreWatch watch, Host host) : IStoreWatch
    {
        public ValueTask WaitAsync(CancellationToken cancel) => host.IsCutOff ? new(Task.Delay(TimeSpan.FromSeconds(1), cancel)) : watch.WaitAsync(cancel);

        public async ValueTask<WatchResult> CatchUpAsync(CancellationToken cancel) => await Reach(host, watch).CatchUpAsync(cancel);

        public void Advance(Revision revision) => watch.Advance(revision);

        public ValueTask DisposeAsync() => watch.DisposeAsync();
    }
}
