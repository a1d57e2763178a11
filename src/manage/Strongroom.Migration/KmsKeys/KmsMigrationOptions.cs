namespace Strongroom.Migration.KmsKeys;

/// <param name="MaterialFolder">The folder with the material of imported keys, as KEY-ID.bin.</param>
/// <param name="KeepsIds">Whether the copies get the ids of their originals. Only Strongroom's KMS supports this.</param>
/// <param name="Loosens">Whether changes to earlier copies may give more access.</param>
/// <param name="BypassesLockoutCheck">Whether a policy is also copied if the caller can't change it afterwards.</param>
public sealed record KmsMigrationOptions(string? MaterialFolder, bool KeepsIds, bool Loosens, bool BypassesLockoutCheck);
