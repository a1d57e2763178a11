using System.Buffers.Binary;
using Strongroom.Hsm.Keys;
using Strongroom.Hsm.KmsKeys;
using Strongroom.Hsm.KmsState;
using Strongroom.Hsm.Membership;
using Strongroom.Hsm.Sessions;
using Strongroom.Hsm.Time;
using Strongroom.Store.Sealing;

namespace Strongroom.Hsm.KeyPartners;

/// <summary>
/// Sends multi-Region KMS keys to clusters that admins have enrolled, and receives keys from them. The KMS server can't choose other
/// receivers. Otherwise a server that an attacker controls could copy every such key.
/// </summary>
internal sealed class KeyPost(ClusterView state, KeyTokenSecrets secrets, KeyTokenRing ring, KeyTokenMaker maker, Clock clock)
{
    // Used instead of a key id when the private key of an address is encrypted.
    private const string AddressName = "key address";
    private const int LengthSize = sizeof(int);
    private const int MaxSecretLength = 64 << 10;

    private static readonly TimeSpan AddressLifetime = TimeSpan.FromDays(7);

    private readonly ClusterSignature _signature = new(secrets);

    /// <summary>The public key that identifies this cluster to its partners.</summary>
    public byte[] PublicKey => _signature.PublicKey();

    /// <summary>Creates a signed <see cref="KeyAddress"/>, to which partners can send keys.</summary>
    public (byte[] Address, DateTimeOffset Until) MakeAddress()
    {
        using EvpKey addressKey = EvpKey.GenerateEc(EcCurve.P384);
        using SecretBuffer pkcs8 = addressKey.ToPkcs8();
        var until = DateTimeOffset.FromUnixTimeSeconds((clock.Wall + AddressLifetime).ToUnixTimeSeconds());
        var address = new KeyAddress(PublicKey, addressKey.ReadPoint(), until, secrets.SealImport(AddressName, pkcs8.Span));
        return (_signature.Sign(KeyAddress.Kind, address.Write()), until);
    }

    /// <summary>Returns the partner with this public key, or null if it is not enrolled.</summary>
    public KeyPartner? FindPartner(ReadOnlyMemory<byte> key) => state.Kms.Partners.Values.FirstOrDefault(partner => partner.Key.Span.SequenceEqual(key.Span));

    /// <summary>Encrypts a key for the cluster of an address.</summary>
    /// <param name="tokens">All versions of its key material, oldest first.</param>
    /// <param name="details">Data for the other KMS.</param>
    public Outcome<(ReadOnlyMemory<byte> Parcel, KeyPartner To)> Send(
        CallingInstance caller,
        KmsKeyId id,
        IReadOnlyList<ReadOnlyMemory<byte>> tokens,
        ReadOnlyMemory<byte> details,
        ReadOnlyMemory<byte> address
    )
    {
        if (!id.IsMultiRegion)
        {
            return Refusals.KmsKeyStays;
        }

        if (KeyAddress.Read(address) is not { } to)
        {
            return Refusals.KeyAddressWrong;
        }

        if (to.Until <= clock.Wall)
        {
            return Refusals.KeyAddressOld;
        }

        if (FindPartner(to.Cluster) is not { } partner)
        {
            return to.Cluster.Span.SequenceEqual(PublicKey) ? Refusals.KeyPartnerSelf : Refusals.KeyPartnerUnknown;
        }

        Outcome<SecretBuffer> gathered = ConcatenateKeys(caller, id, tokens);
        if (!gathered.IsOk)
        {
            return gathered.Cause;
        }

        using SecretBuffer secret = gathered.Value;
        var parcel = new KeyParcel(PublicKey, to, id.ToString(), details, Envelope: default);
        parcel = parcel with { Envelope = KeyEnvelope.Seal(to.Point.Span, parcel.Purpose, secret.Span) };
        ReadOnlyMemory<byte> signed = _signature.Sign(KeyParcel.Kind, parcel.Write());
        return (signed, partner);
    }

    /// <summary>Decrypts a parcel and encrypts the key for this cluster.</summary>
    public Outcome<(ReceivedKey Key, KeyPartner From)> Receive(ReadOnlyMemory<byte> sent)
    {
        if (KeyParcel.Read(sent) is not { } parcel || !KmsKeyId.TryParse(parcel.Key, out KmsKeyId? id) || !id.IsMultiRegion)
        {
            return Refusals.KeyParcelWrong;
        }

        if (!parcel.To.Cluster.Span.SequenceEqual(PublicKey))
        {
            return Refusals.KeyParcelForOthers;
        }

        if (FindPartner(parcel.Sender) is not { } partner)
        {
            return Refusals.KeyPartnerUnknown;
        }

        if (ring.FindDeletionTime(id) is not null)
        {
            return ring.IsDeleted(id) ? Refusals.KmsKeyEnded : Refusals.KmsKeyEnding;
        }

        // Null if the recipient's address has expired, or its private key can't decrypt the parcel.
        using SecretBuffer? secret = parcel.To.Until > clock.Wall ? TryDecryptParcel(parcel) : null;
        Outcome<ReceivedKey> received = secret is null ? Refusals.KeyAddressOld : CreateTokens(id, secret);
        return received.Then<(ReceivedKey, KeyPartner)>(key => (key with { Details = parcel.Details }, partner));
    }

    private SecretBuffer? TryDecryptParcel(KeyParcel parcel)
    {
        try
        {
            using SecretBuffer opened = secrets.Epochs.Imports.OpenSecret(AddressName, parcel.To.PrivateKey);
            using EvpKey? key = EvpKey.FromPkcs8(opened.Span);
            return key is null ? null : KeyEnvelope.TryOpen(key, parcel.Purpose, parcel.Envelope.Span);
        }
        catch (Exception failure) when (failure is FormatException or UnknownEpochException)
        {
            return null;
        }
    }

    // Returns the decrypted tokens one after the other, each with its length in front.
    private Outcome<SecretBuffer> ConcatenateKeys(CallingInstance caller, KmsKeyId id, IReadOnlyList<ReadOnlyMemory<byte>> tokens)
    {
        using SecretBuffer gathered = SecretBuffer.Allocate(MaxSecretLength);
        int length = 0;
        foreach (ReadOnlyMemory<byte> token in tokens)
        {
            Outcome<KeyToken> opened = ring.Use(caller, id, token, usage: null);
            if (!opened.IsOk)
            {
                return opened.Cause;
            }

            using KeyMaterial releasedOnExit = opened.Value.Key;
            using SecretBuffer encoded = opened.Value.Encode();
            if (length + LengthSize + encoded.Length > MaxSecretLength)
            {
                return Refusals.TooLong;
            }

            BinaryPrimitives.WriteInt32BigEndian(gathered.Span[length..], encoded.Length);
            encoded.Span.CopyTo(gathered.Span[(length + LengthSize)..]);
            length += LengthSize + encoded.Length;
        }

        return length == 0 ? Refusals.KeyTokenWrong : SecretBuffer.CopyOf(gathered.Span[..length]);
    }

    // Turns the received keys into this cluster's tokens. Each key is checked, because the partner's rules may differ.
    private Outcome<ReceivedKey> CreateTokens(KmsKeyId id, SecretBuffer secret)
    {
        var tokens = new List<MadeToken>();
        (string Spec, string Usage)? firstKind = null;
        try
        {
            int offset = 0;
            while (offset < secret.Length)
            {
                int length = BinaryPrimitives.ReadInt32BigEndian(secret.Span[offset..]);
                ReadOnlySpan<byte> encoded = secret.Span.Slice(offset + LengthSize, length);
                offset += LengthSize + encoded.Length;
                KeyToken token = KeyToken.Decode(id, encoded);
                using KeyMaterial key = token.Key;
                firstKind ??= (token.Spec.Name, token.Usage); // all tokens must be of this kind
                if (maker.FindAllowedSpec(token.Spec.Name, token.Usage) is { IsOk: false } refusal)
                {
                    return refusal.Cause;
                }

                bool isSameKind = firstKind == (token.Spec.Name, token.Usage);
                bool hasSpecType = key.Class == token.Spec.Class && key.Type == token.Spec.Type;
                if (!isSameKind || !hasSpecType || !token.Spec.Fits(key))
                {
                    return Refusals.KeyParcelWrong;
                }

                tokens.Add(new MadeToken(secrets.Seal(id.ToString(), encoded), token.MaterialId, KeyTokenMaker.PublicKeyOf(key)));
            }
        }
        catch (Exception failure) when (failure is FormatException or ArgumentException or IndexOutOfRangeException or CryptoException)
        {
            return Refusals.KeyParcelNewer; // the parcel is authentic, so a newer release must have written it
        }

        return firstKind is (string spec, string usage) ? new ReceivedKey(id, spec, usage, Details: default, tokens) : Refusals.KeyParcelWrong;
    }
}
