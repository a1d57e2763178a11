using Strongroom.Hsm.Mechanisms;

namespace Strongroom.Hsm.Operations;

/// <summary>The result of checking an operation before it starts.</summary>
/// <param name="Output">How long the output will be.</param>
/// <param name="Multipart">Whether the operation can be done in several parts.</param>
/// <param name="Cacheable">Whether a client may reuse this result for the same login, key, mechanism and parameter, as long as the epoch
/// and the key's version do not change.</param>
/// <param name="Resends">Whether long input in several parts must be sent twice.</param>
/// <param name="KeyVersion">Version of the checked key; 0 for a digest.</param>
public readonly record struct Verdict(OutputLength Output, bool Multipart, bool Resends, bool Cacheable, ulong KeyVersion);
