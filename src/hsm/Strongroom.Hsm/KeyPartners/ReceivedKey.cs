using Strongroom.Hsm.KmsKeys;

namespace Strongroom.Hsm.KeyPartners;

/// <summary>A multi-Region KMS key that was received from a partner.</summary>
/// <param name="Id">Its id, which is the same in every cluster.</param>
/// <param name="Usage">The only use that the key allows.</param>
/// <param name="Details">Data about the key from the partner's KMS.</param>
/// <param name="Tokens">All versions of its key material, oldest first, encrypted for this cluster.</param>
public sealed record ReceivedKey(KmsKeyId Id, string Spec, string Usage, ReadOnlyMemory<byte> Details, IReadOnlyList<MadeToken> Tokens);
