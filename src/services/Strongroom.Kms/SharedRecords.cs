using Strongroom.Store;

namespace Strongroom.Kms;

/// <summary>Records that several KMS servers share. Each server has its own endpoint.</summary>
/// <param name="Location">The location of the store, in the form used in hsm.json.</param>
public sealed record SharedRecords(IStoreKind Kind, string Location);
