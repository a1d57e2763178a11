namespace Strongroom.Hsm.Audit;

/// <summary>Uses of AES-GCM by earlier releases, according to the audit log.</summary>
/// <param name="IsComplete">Whether the whole log has been read. If not, ignore the other values.</param>
/// <param name="Keys">Number of existing keys that were used in this way.</param>
/// <param name="Last">Time of the last such use.</param>
public readonly record struct EarlierGcmUse(bool IsComplete, int Keys, DateTimeOffset Last);
