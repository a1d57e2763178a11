namespace Strongroom.Store;

/// <summary>The store has stopped permanently. Every later commit is refused with the cause.</summary>
public sealed class StoreStoppedException(StoreException cause) : StoreException($"The store has stopped: {cause.Message}", cause);
