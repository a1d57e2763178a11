using System.Buffers;
using Strongroom.Hsm.Keys;

namespace Strongroom.Hsm.Mechanisms;

/// <summary>
/// The operations of a mechanism. The public methods first check use, FIPS mode, parameter and key, and then call the protected method for
/// the same operation. So no subclass can forget these checks.
/// KeyRing has already decided whether the caller may use the key. This class knows neither users nor attributes.
/// </summary>
public abstract class Mechanism(ulong number, string name) : MechanismDescription(number, name)
{
    /// <summary>The minimum number of bits of a secret that is used to produce new output in FIPS mode (SP 800-131A).</summary>
    protected const int MinApprovedBits = 112;

    /// <summary>Checks an operation before it starts, and returns how long its output will be.</summary>
    /// <param name="key">The key; null for a digest.</param>
    public Outcome<OutputLength> Check(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        if (!Supports(FlagOf(use)))
        {
            return MechanismRefusals.NotForThisUse;
        }

        if (mode == ClusterMode.Fips && !IsApproved(use))
        {
            return MechanismRefusals.NotApproved;
        }

        if (!ShapeFits(call))
        {
            return MechanismRefusals.ParameterShape;
        }

        if (use == Use.Digest)
        {
            return LengthOf(use, call, key);
        }

        if (key is null)
        {
            return MechanismRefusals.KeyNeeded;
        }

        if (CheckKeyTypeAndSize(use, key.Class, key.Type, key.Bits) is { IsOk: false } refusal)
        {
            return refusal.Cause;
        }

        if (use == Use.Derive && mode == ClusterMode.Fips && key.Class == ObjectClass.SecretKey && key.Bits < MinApprovedBits)
        {
            return MechanismRefusals.WeakSecret; // a derived key can't be stronger than its base key
        }

        var accepted = CheckCall(use, call, key, mode);
        return accepted.IsOk ? LengthOf(use, call, key) : accepted.Cause;
    }

    /// <summary>Runs a whole operation.</summary>
    /// <param name="use">A use that processes data.</param>
    /// <param name="key">The key; null for a digest. The caller must keep a reference until the method returns.</param>
    /// <param name="signature">The signature to verify; else empty.</param>
    /// <param name="output">Receives the result. Nothing is written if the operation is refused.</param>
    /// <returns>The IV, if the HSM generated one.</returns>
    public Outcome<DrawnIv> Perform(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    )
    {
        if (!WorksOnData(use))
        {
            return MechanismRefusals.NotForThisUse;
        }

        var accepted = Check(use, call, key, mode);
        return accepted.IsOk ? PerformChecked(use, call, key, mode, data, signature, output) : accepted.Cause;
    }

    /// <summary>Starts an operation in parts. The operation keeps its own reference to the key.</summary>
    public Outcome<Operation> Begin(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode)
    {
        if (!WorksOnData(use))
        {
            return MechanismRefusals.NotForThisUse;
        }

        var accepted = Check(use, call, key, mode);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        return Multipart ? BeginChecked(use, call, key, mode) : MechanismRefusals.NotInParts;
    }

    /// <param name="template">The caller's template. Only the attributes that the generation needs are read.</param>
    public Outcome<KeyMaterial> GenerateKey(in MechanismCall call, ReadOnlySpan<RawAttribute> template, ClusterMode mode)
    {
        var accepted = CheckGeneration(call, MechanismFlags.Generate, mode);
        return accepted.IsOk ? GenerateKeyChecked(call, template, mode) : accepted.Cause;
    }

    /// <summary>Generates a key pair. For RSA this takes tenths of a second.</summary>
    /// <param name="publicTemplate">The caller's template for the public key, with size, exponent or curve.</param>
    /// <exception cref="Crypto.SelfTestException">The key pair can't verify its own signature. The HSM must stop.</exception>
    public Outcome<KeyPair> GenerateKeyPair(in MechanismCall call, ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode)
    {
        var accepted = CheckGeneration(call, MechanismFlags.GenerateKeyPair, mode);
        return accepted.IsOk ? GenerateKeyPairChecked(publicTemplate, mode) : accepted.Cause;
    }

    /// <param name="key">The key to wrap. The caller must have checked that it may be wrapped.</param>
    public Outcome<WrappedKey> Wrap(in MechanismCall call, KeyMaterial wrappingKey, KeyMaterial key, ClusterMode mode)
    {
        var accepted = Check(Use.Wrap, call, wrappingKey, mode);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        var encoded = key.EncodeForWrapping();
        if (!encoded.IsOk)
        {
            return encoded.Cause;
        }

        using var bytes = encoded.Value;
        var output = new ArrayBufferWriter<byte>(initialCapacity: bytes.Length + 64);
        var wrapped = WrapChecked(call, wrappingKey, bytes.Span, output);
        return wrapped.IsOk ? new WrappedKey(output.WrittenMemory, wrapped.Value) : wrapped.Cause;
    }

    /// <summary>Unwraps a key. Every error in the wrapped bytes gives the same refusal.</summary>
    public Outcome<KeyMaterial> Unwrap(in MechanismCall call, KeyMaterial unwrappingKey, ReadOnlySpan<byte> wrapped, KeyTarget target, ClusterMode mode)
    {
        var accepted = Check(Use.Unwrap, call, unwrappingKey, mode);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        var unwrapped = UnwrapChecked(call, unwrappingKey, wrapped, target);
        if (!unwrapped.IsOk)
        {
            return unwrapped.Cause;
        }

        using var bytes = unwrapped.Value;
        return KeyImport.FromUnwrapped(target.Class, target.Type, bytes.Span, mode);
    }

    /// <summary>Returns the handle of a second key that the derivation uses, or null.</summary>
    public virtual ObjectHandle? OtherKeyOf(in MechanismCall call) => null;

    public Outcome<KeyMaterial> Derive(in MechanismCall call, KeyMaterial baseKey, KeyTarget target, ClusterMode mode)
    {
        var accepted = Check(Use.Derive, call, baseKey, mode);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        var length = target.ResolveLength(DefaultKeyLength(call, baseKey), mode);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        var derived = DeriveChecked(call, baseKey, length.Value);
        return derived.IsOk ? new SecretKey(target.Type, derived.Value) : derived.Cause;
    }

    /// <summary>Generates a shared secret for the owner of a private key.</summary>
    /// <param name="ciphertext">The ciphertext from which the other party recovers the secret; empty if the operation is refused.</param>
    public Outcome<KeyMaterial> Encapsulate(in MechanismCall call, KeyMaterial publicKey, KeyTarget target, ClusterMode mode, out byte[] ciphertext)
    {
        ciphertext = [];
        var length = CheckSharedSecretLength(Use.Encapsulate, call, publicKey, target, mode);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        var shared = EncapsulateChecked(publicKey, out ciphertext);
        return shared.IsOk ? TruncateToKey(shared.Value, length.Value, target.Type) : shared.Cause;
    }

    public Outcome<KeyMaterial> Decapsulate(in MechanismCall call, KeyMaterial privateKey, ReadOnlySpan<byte> ciphertext, KeyTarget target, ClusterMode mode)
    {
        var length = CheckSharedSecretLength(Use.Decapsulate, call, privateKey, target, mode);
        if (!length.IsOk)
        {
            return length.Cause;
        }

        var shared = DecapsulateChecked(privateKey, ciphertext);
        return shared.IsOk ? TruncateToKey(shared.Value, length.Value, target.Type) : shared.Cause;
    }

    /// <summary>Further checks of parameter and key. Shape, type and size are already checked.</summary>
    protected virtual Outcome CheckCall(Use use, in MechanismCall call, KeyMaterial key, ClusterMode mode) => Outcome.Ok;

    /// <summary>Returns the output's length. By default, it equals the input's. Called after all checks.</summary>
    protected virtual OutputLength LengthOf(Use use, in MechanismCall call, KeyMaterial? key) => new(Fixed: 0, Add: 0, Block: 1, MaxInput: 0);

    protected virtual Outcome<DrawnIv> PerformChecked(
        Use use,
        in MechanismCall call,
        KeyMaterial? key,
        ClusterMode mode,
        ReadOnlySpan<byte> data,
        ReadOnlySpan<byte> signature,
        IBufferWriter<byte> output
    ) => MechanismRefusals.NotForThisUse;

    protected virtual Outcome<Operation> BeginChecked(Use use, in MechanismCall call, KeyMaterial? key, ClusterMode mode) => MechanismRefusals.NotInParts;

    protected virtual Outcome<KeyMaterial> GenerateKeyChecked(in MechanismCall call, ReadOnlySpan<RawAttribute> template, ClusterMode mode) =>
        MechanismRefusals.NotForThisUse;

    protected virtual Outcome<KeyPair> GenerateKeyPairChecked(ReadOnlySpan<RawAttribute> publicTemplate, ClusterMode mode) => MechanismRefusals.NotForThisUse;

    protected virtual Outcome<DrawnIv> WrapChecked(in MechanismCall call, KeyMaterial wrappingKey, ReadOnlySpan<byte> bytes, IBufferWriter<byte> output) =>
        MechanismRefusals.NotForThisUse;

    protected virtual Outcome<SecretBuffer> UnwrapChecked(in MechanismCall call, KeyMaterial unwrappingKey, ReadOnlySpan<byte> wrapped, KeyTarget target) =>
        MechanismRefusals.NotForThisUse;

    /// <summary>Returns the default length of a derived key; null if the template must contain the length.</summary>
    protected virtual int? DefaultKeyLength(in MechanismCall call, KeyMaterial baseKey) => null;

    /// <summary>Derives a key of exactly this length, in bytes.</summary>
    protected virtual Outcome<SecretBuffer> DeriveChecked(in MechanismCall call, KeyMaterial baseKey, int length) => MechanismRefusals.NotForThisUse;

    protected virtual Outcome<SecretBuffer> EncapsulateChecked(KeyMaterial publicKey, out byte[] ciphertext)
    {
        ciphertext = [];
        return MechanismRefusals.NotForThisUse;
    }

    protected virtual Outcome<SecretBuffer> DecapsulateChecked(KeyMaterial privateKey, ReadOnlySpan<byte> ciphertext) => MechanismRefusals.NotForThisUse;

    /// <summary>Returns a function that processes the collected input at the end of an operation in parts.</summary>
    /// <param name="call">Outlives the request, so its buffers must be copies.</param>
    private protected HeldBackOperation.Work CreateFinalStep(Use use, MechanismCall call, ClusterMode mode) =>
        (key, data, signature, output) => PerformChecked(use, call, key, mode, data, signature, output).WithoutValue();

    // Makes a key from the first bytes of a secret. Takes ownership of the secret.
    private static SecretKey TruncateToKey(SecretBuffer secret, int length, KeyType type)
    {
        if (length == secret.Length)
        {
            return new SecretKey(type, secret);
        }

        using (secret)
        {
            return new SecretKey(type, SecretBuffer.CopyOf(secret.Span[..length]));
        }
    }

    // Returns the key's length, which can't exceed that of the shared secret. The secret itself becomes the key.
    // As in other vendors' HSMs, a shorter key is the beginning of the secret.
    private Outcome<int> CheckSharedSecretLength(Use use, in MechanismCall call, KeyMaterial key, KeyTarget target, ClusterMode mode)
    {
        var accepted = Check(use, call, key, mode);
        if (!accepted.IsOk)
        {
            return accepted.Cause;
        }

        var secretLength = DefaultKeyLength(call, key);
        var keyLength = target.ResolveLength(secretLength, mode);
        return keyLength.IsOk && keyLength.Value > secretLength ? KeyRefusals.LengthInvalid.On(AttributeType.ValueLen) : keyLength;
    }

    private Outcome CheckGeneration(in MechanismCall call, MechanismFlags flag, ClusterMode mode)
    {
        if (!Supports(flag))
        {
            return MechanismRefusals.NotForThisUse;
        }

        if (mode == ClusterMode.Fips && Approval != FipsApproval.Full)
        {
            return MechanismRefusals.NotApproved;
        }

        return ShapeFits(call) ? Outcome.Ok : MechanismRefusals.ParameterShape;
    }
}
