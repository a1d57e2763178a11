namespace Strongroom.Migration.KmsKeys;

/// <param name="MaterialFolder">The folder with the material of imported keys, as KEY-ID.bin.</param>
/// <param name="KeepsIds">Whether the copies get the ids of their originals. Only Strongroom's KMS supports this.</param>
/// <param name="Loosens">Whether changes to earlier copies may give more access.</param>
public sealed record KmsMigrationOptions(string? MaterialFolder, bool KeepsIds, bool Loosens);
