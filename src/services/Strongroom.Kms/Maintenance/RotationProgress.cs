namespace Strongroom.Kms.Maintenance;

/// <summary>How far a server has come with encrypting the KMS's records under a new metadata key.</summary>
/// <param name="Epoch">The epoch of the new key. 0 if the key was never replaced, or if the server has not looked at the records yet.</param>
/// <param name="Left">The number of records that are still encrypted under older keys.</param>
public sealed record RotationProgress(ulong Epoch = 0, int Left = 0);
