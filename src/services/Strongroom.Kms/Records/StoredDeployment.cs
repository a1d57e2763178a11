using Strongroom.Aws.Records;

namespace Strongroom.Kms.Records;

/// <summary>The deployment's records in the KMS's store, after one commit.</summary>
/// <param name="Head">Null in a new store.</param>
/// <param name="Identities">Only for <see cref="Migrations.RecordMigrations"/>. Null afterwards.</param>
internal sealed record StoredDeployment(DeploymentHead? Head, RecordSet Records, IdentitiesRecord? Identities)
{
    public static StoredDeployment Empty { get; } = new(Head: null, RecordSet.Empty, Identities: null);

    /// <summary>Applies a change; null deletes. Returns this object itself for a path of another kind.</summary>
    public StoredDeployment With(string path, object? record) =>
        path switch
        {
            DeploymentHead.Path => this with { Head = (DeploymentHead?)record },
            IdentitiesRecord.Path => this with { Identities = (IdentitiesRecord?)record },
            _ when !path.StartsWith(DeploymentHead.Prefix, StringComparison.Ordinal) => this,
            _ => this with { Records = Records.Apply([new(path[DeploymentHead.Prefix.Length..], (byte[]?)record)]) },
        };
}
