namespace Strongroom.Hsm.KmsState;

/// <summary>
/// An epoch of key tokens. Its key is in the HSMs' own state directories, not in the store. So after the HSMs have destroyed it, tokens of
/// that epoch can't be decrypted with any copy of the store.
/// </summary>
/// <param name="Number">Number of the epoch, from 1.</param>
/// <param name="Check">Identifies the key of this epoch; see <see cref="KmsKeys.KeyTokenKeys.CheckValueOf(ReadOnlySpan{byte})"/>.</param>
/// <param name="Begun">When the first token was encrypted under it; null until every HSM has its key.</param>
/// <param name="Used">About the last day on which a token of the epoch was used.</param>
internal sealed record TokenEpoch(ulong Number, ReadOnlyMemory<byte> Check, DateTimeOffset? Begun, DateTimeOffset Used);
