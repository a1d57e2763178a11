using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The family of ciphers with secret keys. If a mechanism also wraps keys, it uses the same computation. A subclass encrypts and decrypts
/// one whole input. Every failed decryption gives the same refusal (CKR_ENCRYPTED_DATA_INVALID or CKR_WRAPPED_KEY_INVALID), so that the
/// caller learns nothing about the cause.
/// </summary>
public abstract class CipherMechanism(ulong number, string name) : Mechanism(number, name)
{
    /// <summary>How many bytes more than the input a decryption may need while it runs.</summary>
    private const int Slack = 32;

    protected virtual KeyType KeyType => KeyType.Aes;

    protected sealed override bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => objectClass == ObjectClass.SecretKey && type == KeyType;

    /// <summary>Whether plaintext can have this length with this parameter, in bytes.</summary>
    protected virtual bool IsPlaintextLengthValid(in MechanismCall call, int length) => true;

    /// <summary>Checks a ciphertext's length in bytes. The length is public, so it gets a specific refusal.</summary>
    protected virtual bool IsCiphertextLengthValid(in MechanismCall call, int length) => true;

    /// <summary>Encrypts a whole input, whose length was checked.</summary>
    protected abstract DrawnIv Encrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, IBufferWriter<byte> output);

    /// <summary>Decrypts a whole input, whose length was checked. The output buffer must be 32 bytes longer.</summary>
    /// <param name="written">Length of the plaintext, in bytes.</param>
    protected abstract bool TryDecrypt(in MechanismCall call, SecretKey key, ReadOnlySpan<byte> data, Span<byte> output, out int written);

    protected sealed override Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        if (use == Use.Encrypt)
        {
            return IsPlaintextLengthValid(call, data.Length) ? Encrypt(call, (SecretKey)key!, data, output) : MechanismRefusals.DataLength;
        }

        if (!IsCiphertextLengthValid(call, data.Length))
        {
            return MechanismRefusals.EncryptedDataLength;
        }

        if (!TryDecrypt(call, (SecretKey)key!, data, output.GetExactSpan(data.Length + Slack), out var written))
        {
            return MechanismRefusals.DecryptionFailed;
        }

        output.Advance(written);
        return DrawnIv.None;
    }

    protected sealed override Outcome<DrawnIv> WrapChecked(
        in MechanismCall call,
        KeyMaterial wrappingKey,
        ReadOnlySpan<byte> bytes,
        IBufferWriter<byte> output
    ) => IsPlaintextLengthValid(call, bytes.Length) ? Encrypt(call, (SecretKey)wrappingKey, bytes, output) : MechanismRefusals.KeyNotWrappable;

    protected sealed override Outcome<SecretBuffer> UnwrapChecked(
        in MechanismCall call,
        KeyMaterial unwrappingKey,
        ReadOnlySpan<byte> wrapped,
        KeyTarget target
    )
    {
        if (!IsCiphertextLengthValid(call, wrapped.Length))
        {
            return MechanismRefusals.WrappedKeyLength;
        }

        using var output = SecretBuffer.Allocate(wrapped.Length + Slack);
        return TryDecrypt(call, (SecretKey)unwrappingKey, wrapped, output.Span, out var written)
            ? SecretBuffer.CopyOf(output.Span[..written])
            : MechanismRefusals.UnwrappingFailed;
    }
}
