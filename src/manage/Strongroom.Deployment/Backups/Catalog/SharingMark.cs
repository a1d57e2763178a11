namespace Strongroom.Deployment.Backups.Catalog;

/// <summary>How the <see cref="SharedChoices"/> of an entry relate to their record in the cluster's store.</summary>
/// <param name="Revision">The revision of the record that this machine has seen last; 0 if none.</param>
/// <param name="IsChanged">Whether a caller has changed them here, and the change is not committed yet.</param>
public sealed record SharingMark(long Revision = 0, bool IsChanged = false);
