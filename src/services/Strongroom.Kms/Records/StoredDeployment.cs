using Strongroom.Aws.Records;

namespace Strongroom.Kms.Records;

/// <summary>The deployment's records in the KMS's store, after one commit.</summary>
/// <param name="Head">Null until the import begins.</param>
/// <param name="Identities">Null unless servers of release 0.1 have shared this store, and the import is not finished.</param>
internal sealed record StoredDeployment(DeploymentHead? Head, RecordSet Records, IdentitiesRecord? Identities)
{
    public static StoredDeployment Empty { get; } = new(null, RecordSet.Empty, null);

    /// <summary>Returns this object itself if the change is of another kind of record.</summary>
    public StoredDeployment With(string path, object? record)
    {
        if (path == DeploymentHead.Path)
        {
            return this with { Head = (DeploymentHead?)record };
        }

        if (path == IdentitiesRecord.Path)
        {
            return this with { Identities = (IdentitiesRecord?)record };
        }

        if (path.StartsWith(DeploymentHead.Prefix, StringComparison.Ordinal))
        {
            return this with { Records = Records.Apply([new(path[DeploymentHead.Prefix.Length..], (byte[]?)record)]) };
        }

        return this;
    }
}
