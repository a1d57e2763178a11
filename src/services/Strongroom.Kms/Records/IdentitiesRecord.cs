namespace Strongroom.Kms.Records;

/// <summary>The record in which release 0.1 stored the accounts, users, roles and groups of several servers. A migration deletes it.</summary>
/// <param name="Content">The identities, for <see cref="Aws.Identities.EarlierIdentities.Read"/>.</param>
internal sealed record IdentitiesRecord(byte[] Content)
{
    public const string Path = "identities/all";

    /// <summary>The CA of the servers' endpoints as PEM: certificate and private key. It can be missing.</summary>
    public string? Authority { get; init; }

    public int Format { get; init; } = RecordJson.Format;
}
