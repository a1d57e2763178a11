namespace Strongroom.Hsm.KmsState;

/// <summary>
/// The scheduled deletion of a KMS key. Until that time its tokens are refused, but the deletion can be cancelled. After it, the deletion
/// is permanent.
/// </summary>
/// <param name="Key">Its id, as <see cref="KmsKeyId.ToString"/> writes it.</param>
/// <param name="At">When the key is deleted, or when the deletion was cancelled.</param>
/// <param name="Version">Version of the KMS's message. A message with a lower version has arrived late and is ignored.</param>
/// <param name="IsCancelled">Whether the deletion was cancelled. This is stored for some time, because messages can arrive late.</param>
internal sealed record ScheduledDeletion(string Key, DateTimeOffset At, ulong Version = 0, bool IsCancelled = false);
