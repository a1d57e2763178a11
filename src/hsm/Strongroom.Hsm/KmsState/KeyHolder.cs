namespace Strongroom.Hsm.KmsState;

/// <summary>States which domain keys an HSM has, and how it requests missing ones from the others.</summary>
/// <param name="Newest">The newest epoch whose key it has. It also has the keys of all earlier epochs that were not destroyed.</param>
/// <param name="Asks">A new public point on P-384 for this request; empty if no key is missing.</param>
/// <param name="Answer">The domain keys, encrypted by another HSM for that point; empty if there is no answer yet.</param>
internal sealed record KeyHolder(string Hsm, ulong Newest, ReadOnlyMemory<byte> Asks, ReadOnlyMemory<byte> Answer);
