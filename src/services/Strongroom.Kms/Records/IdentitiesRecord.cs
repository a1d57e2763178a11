namespace Strongroom.Kms.Records;

/// <summary>The accounts, users, roles and groups of all servers that share the records.</summary>
/// <param name="Content">The identities in the format of <see cref="Aws.Identities.IdentityMerge.Write"/>.</param>
internal sealed record IdentitiesRecord(byte[] Content)
{
    public const string Path = "identities/all";

    /// <summary>The CA of the servers' endpoints as PEM: certificate and private key. Null if an earlier release wrote the record.</summary>
    public string? Authority { get; init; }

    public int Format { get; init; } = RecordJson.Format;
}
