namespace Strongroom.Hsm.Mechanisms;

/// <summary>The properties of a mechanism: its names, uses, keys and parameter. Everything that a subclass does not allow is refused.</summary>
public abstract class MechanismDescription(ulong number, string name)
{
    /// <summary>CK_MECHANISM_TYPE.</summary>
    public ulong Number { get; } = number;

    /// <summary>The name in PKCS#11: CKM_….</summary>
    public string Name { get; } = name;

    public abstract MechanismFlags Flags { get; }

    public abstract KeySizes KeySizes { get; }

    public virtual FipsApproval Approval => FipsApproval.Full;

    public virtual ParameterShape Shape => ParameterShape.None;

    /// <summary>Whether <see cref="Mechanism.Begin"/> is supported.</summary>
    public virtual bool Multipart => false;

    public MechanismDetail Detail =>
        new(Number, (ulong)KeySizes.Min, (ulong)KeySizes.Max, (ulong)(Flags | MessageFlags | MechanismFlags.Hardware), Shape, Multipart);

    /// <summary>Whether it encrypts several messages after one Init, each with its own IV (PKCS#11 3.2, 5.9).</summary>
    protected virtual bool EncryptsMessages => false;

    // All mechanisms that sign can also sign messages.
    private MechanismFlags MessageFlags
    {
        get
        {
            MechanismFlags flags =
                (Supports(MechanismFlags.Sign) ? MechanismFlags.MessageSign : 0)
                | (Supports(MechanismFlags.Verify) ? MechanismFlags.MessageVerify : 0)
                | (EncryptsMessages ? MechanismFlags.MessageEncrypt | MechanismFlags.MessageDecrypt : 0);
            return flags != 0 && Multipart ? flags | MechanismFlags.MultiMessage : flags;
        }
    }

    /// <summary>The type of a generated key; null if it generates none, or if the template decides.</summary>
    public virtual KeyType? GeneratedType => null;

    /// <summary>Whether it generates a secret key whose type is in the template.</summary>
    public virtual bool GeneratesTypeOfTemplate => false;

    /// <summary>Checks whether a key of this class, type and size can be used. This needs no open key.</summary>
    public Outcome CheckKeyTypeAndSize(Use use, ObjectClass objectClass, KeyType type, int bits)
    {
        if (!AcceptsKey(use, objectClass, type))
        {
            return use switch
            {
                Use.Wrap => MechanismRefusals.WrappingKeyType,
                Use.Unwrap => MechanismRefusals.UnwrappingKeyType,
                _ => MechanismRefusals.KeyType,
            };
        }

        return SizesFor(use).Contains(bits) ? Outcome.Ok : MechanismRefusals.KeySize;
    }

    /// <summary>Whether a cluster in FIPS mode may use it for this operation.</summary>
    public virtual bool IsApproved(Use use) =>
        Approval switch
        {
            FipsApproval.Full => true,
            FipsApproval.Legacy => use is Use.Verify or Use.Decrypt or Use.Unwrap or Use.Digest,
            _ => false,
        };

    /// <summary>Whether the caller must keep long input, to send it twice (<see cref="Operation.NeedsSecondPass"/>).</summary>
    public virtual bool MayNeedInputTwice(Use use) => false;

    /// <summary>Whether failed decryptions can reveal plaintext. If so, the HSM limits their number.</summary>
    public virtual bool IsOracle(Use use) => false;

    /// <summary>Whether the cluster's setting pkcs1-decryption applies to this use.</summary>
    public virtual bool IsPkcs1Decryption(Use use) => false;

    /// <summary>Whether a derived key is data that the caller chooses, encrypted with the base key.</summary>
    public virtual bool EncryptsChosenData => false;

    /// <summary>Whether a derivation creates a data object instead of a key.</summary>
    public virtual bool DerivesData => false;

    /// <summary>Whether the caller can compute the generated key. Such a key has the history of an imported one.</summary>
    public virtual bool GeneratesFromPassword => false;

    /// <summary>Whether wrapped keys stay secret despite unlimited wraps and unwraps with any IVs and bytes.</summary>
    public virtual bool HidesWrappedKeys => false;

    /// <summary>
    /// Whether a use processes data, not keys. <see cref="Mechanism.Perform"/> and <see cref="Mechanism.Begin"/>
    /// accept only such uses, because they must never return the bytes of a key.
    /// </summary>
    public static bool WorksOnData(Use use) =>
        use is Use.Encrypt or Use.Decrypt or Use.Sign or Use.Verify or Use.Digest or Use.SignRecover or Use.VerifyRecover;

    public bool Supports(MechanismFlags flags) => flags != MechanismFlags.None && (Flags & flags) == flags;

    public static MechanismFlags FlagOf(Use use) =>
        use switch
        {
            Use.Encrypt => MechanismFlags.Encrypt,
            Use.Decrypt => MechanismFlags.Decrypt,
            Use.Sign => MechanismFlags.Sign,
            Use.Verify => MechanismFlags.Verify,
            Use.Digest => MechanismFlags.Digest,
            Use.SignRecover => MechanismFlags.SignRecover,
            Use.VerifyRecover => MechanismFlags.VerifyRecover,
            Use.Wrap => MechanismFlags.Wrap,
            Use.Unwrap => MechanismFlags.Unwrap,
            Use.Derive => MechanismFlags.Derive,
            Use.Encapsulate => MechanismFlags.Encapsulate,
            Use.Decapsulate => MechanismFlags.Decapsulate,
            _ => MechanismFlags.None,
        };

    public override string ToString() => Name;

    protected virtual bool AcceptsKey(Use use, ObjectClass objectClass, KeyType type) => false;

    /// <summary>The allowed key sizes for this use. The range can be wider than <see cref="KeySizes"/>.</summary>
    protected virtual KeySizes SizesFor(Use use) => KeySizes;

    /// <summary>Whether a parameter has the correct shape. If an optional parameter is absent, its shape is None.</summary>
    private protected bool ShapeFits(in MechanismCall call) =>
        call.Shape == Shape || (Shape == ParameterShape.OptionalBytes && call.Shape == ParameterShape.None);
}
