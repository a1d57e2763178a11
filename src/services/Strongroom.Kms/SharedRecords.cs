using Strongroom.Aws.Identities;
using Strongroom.Store;

namespace Strongroom.Kms;

/// <summary>Records that several KMS servers share. Each server has its own endpoint.</summary>
/// <param name="Location">The location of the store, in the form used in hsm.json.</param>
/// <param name="Identities">This server's accounts, users and roles, which all servers will share.</param>
public sealed record SharedRecords(IStoreKind Kind, string Location, IdentityStore Identities)
{
    /// <summary>This server's endpoint; null if the server shares only the identities.</summary>
    public ISharedEndpoint? Endpoint { get; init; }
}
