namespace Strongroom.Kms.Records;

/// <summary>The record in which the servers of release 0.1 share their accounts, users, roles and groups. The import deletes it.</summary>
/// <param name="Content">The identities in the format of <see cref="Aws.Upgrades.EarlierIdentities.Write"/>.</param>
internal sealed record IdentitiesRecord(byte[] Content)
{
    public const string Path = "identities/all";

    /// <summary>The CA of the servers' endpoints as PEM: certificate and private key. Null if an earlier release wrote the record.</summary>
    public string? Authority { get; init; }

    /// <summary>The servers that are ready for the import. Release 0.1 ignores this list, and drops it when it writes the record.</summary>
    public string[]? Upgraded { get; init; }

    public int Format { get; init; } = RecordJson.Format;
}
