using System.Buffers.Binary;

namespace Strongroom.Hsm.Objects;

/// <summary>An immutable object, safe to share between threads. A change creates one with a higher version.</summary>
internal sealed record HsmObject
{
    /// <summary>The maximum size of the attributes, without booleans.</summary>
    public const int MaxAttributeBytes = 128 * 1024;

    public required ObjectHandle Handle { get; init; }

    public required ObjectClass Class { get; init; }

    /// <summary>The type of a key; null for other objects.</summary>
    public required KeyType? KeyType { get; init; }

    public required ObjectFlags Flags { get; init; }

    /// <summary>The crypto-user who created it.</summary>
    public required UserId Owner { get; init; }

    /// <summary>Other users who may use it.</summary>
    public UserId[] SharedWith { get; init; } = [];

    /// <summary>The approvals that its creator set for managing it (wrap, unwrap, share, set attributes). See <see cref="HighestQuorum"/>.</summary>
    public int ManageQuorum { get; init; }

    /// <summary>Number of approvals needed to use it; 0: none.</summary>
    public int UseQuorum { get; init; }

    /// <summary>Attributes that are not secret and not booleans.</summary>
    public required AttributeBlob Attributes { get; init; }

    /// <summary>The secret components, encrypted; null if there are none.</summary>
    public byte[]? Sealed { get; init; }

    /// <summary>The sequence of the commit that wrote it; 0 for a session object.</summary>
    public ulong Version { get; init; }

    /// <summary>The request that created it, so that a repeated request can find it.</summary>
    public CreationId Creation { get; init; }

    /// <summary>0; 1 for the private key if the request created a key pair.</summary>
    public int CreationPart { get; init; }

    public DateTimeOffset Created { get; init; }

    /// <summary>The session of a session object. The object is destroyed when that session is closed.</summary>
    public SessionId Session { get; init; }

    public bool IsKey => KeyType is not null;

    /// <summary>
    /// Whether it is visible without a login. Secret and private keys are only visible to their users, whatever CKA_PRIVATE says. The
    /// standard assumes one user for each token, but a cluster has many. And some programs, such as pkcs11-tool, set CKA_PRIVATE to false
    /// for secret keys, although these keys should not be public.
    /// </summary>
    public bool IsForEveryone => !Has(ObjectFlags.Private) && Class is not (ObjectClass.PrivateKey or ObjectClass.SecretKey);

    /// <summary>
    /// Whether approvals are needed to use or manage it. Then operations that would bypass the approvals are refused, for example copying
    /// it or reading its value.
    /// </summary>
    public bool NeedsApprovals => HighestQuorum > 0;

    /// <summary>Whether a use can need a context-specific login or approvals, and uses them up.</summary>
    public bool NeedsConsent => Has(ObjectFlags.AlwaysAuthenticate) || NeedsApprovals;

    /// <summary>
    /// The approvals that managing it really needs. A user who can manage a key can also use it: by exporting it, by unwrapping instead of
    /// decrypting, or by choosing its approvers.
    /// </summary>
    public int HighestQuorum => Math.Max(ManageQuorum, UseQuorum);

    /// <summary>Whether its attributes allow its owner to read its secret values.</summary>
    public bool IsRevealable => !Has(ObjectFlags.Sensitive) && Has(ObjectFlags.Extractable) && !NeedsApprovals;

    /// <summary>Whether at least one of the given flags is set.</summary>
    public bool Has(ObjectFlags flag) => (Flags & flag) != 0;

    /// <summary>Whether this is a private RSA key and has the same modulus as <paramref name="other"/>.</summary>
    public bool IsPrivateHalfOf(HsmObject other) =>
        this is { Class: ObjectClass.PrivateKey, KeyType: Objects.KeyType.Rsa }
        && Attributes.Get(AttributeType.Modulus).TrimStart((byte)0).SequenceEqual(other.Attributes.Get(AttributeType.Modulus).TrimStart((byte)0));

    public ulong? GetNumber(AttributeType type) =>
        Attributes.TryGet(type, out ReadOnlyMemory<byte> value) && value.Length == sizeof(ulong) ? BinaryPrimitives.ReadUInt64LittleEndian(value.Span) : null;

    /// <summary>Whether CKA_ALLOWED_MECHANISMS permits the mechanism. An absent or empty list permits all.</summary>
    public bool AllowsMechanism(ulong mechanism)
    {
        if (!Attributes.TryGet(AttributeType.AllowedMechanisms, out ReadOnlyMemory<byte> list) || list.IsEmpty)
        {
            return true;
        }

        for (ReadOnlySpan<byte> rest = list.Span; rest.Length >= sizeof(ulong); rest = rest[sizeof(ulong)..])
        {
            if (BinaryPrimitives.ReadUInt64LittleEndian(rest) == mechanism)
            {
                return true;
            }
        }

        // CKM_RSA_PKCS also permits its implicit-rejection variant, which reveals less.
        // Otherwise existing keys could never use the variant, because their lists can't be changed.
        return mechanism == Pkcs11.Ckm.SrRsaPkcsImplicitRejection && AllowsMechanism(Pkcs11.Ckm.RsaPkcs);
    }
}
