namespace Strongroom.Hsm.KmsState;

/// <summary>An epoch of key tokens, as shown to admins.</summary>
/// <param name="Number">Number of the epoch, from 1.</param>
/// <param name="Begun">When the first token was encrypted under it; null if it has not started.</param>
/// <param name="Ends">When its key can be destroyed. KMS keys that were deleted before then become unrecoverable. Null for the newest
/// epoch.</param>
/// <param name="WaitsFor">If the epoch has not started: HSMs that do not have its key yet. If it is an old one: KMS servers that still have
/// tokens of it.</param>
public sealed record TokenEpochInfo(ulong Number, DateTimeOffset? Begun, DateTimeOffset? Ends, IReadOnlyList<string> WaitsFor);
