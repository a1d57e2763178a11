using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>A temporary AES key that two tokens share and this process never sees. Keys travel wrapped under it.</summary>
internal sealed class TokenChannel
{
    // Vendors give RFC 5649 different numbers. SoftHSM uses AesKeyWrapPad, which means PKCS#7 padding in the standard.
    private static readonly Ck.Mechanism[] Wrappings =
    [
        Ck.Mechanism.AesKeyWrapKwp,
        Ck.Mechanism.CloudHsmAesKeyWrapZeroPad,
        Ck.Mechanism.AesKeyWrapPad,
        Ck.Mechanism.LunaAesKwp,
    ];
    private readonly ImportKeyPair _pair;
    private readonly ulong _targetPublicKey; // the public half of _pair, in the source
    private readonly Pkcs11Mechanism _oaep;
    private readonly Side _source;
    private readonly Side _target;

    public TokenChannel(Pkcs11Token source, Pkcs11Token target)
    {
        _pair = new ImportKeyPair(target);
        _targetPublicKey = source.Create(
            ObjectAttributes
                .Of(Ck.Class.PublicKey, Ck.KeyType.Rsa)
                .Set(Token, false)
                .CopyFrom(_pair.PublicKey, Modulus, PublicExponent)
                .SetTrue(Ck.Attribute.Wrap)
        );
        var keyInSource = source.Generate(Ck.Mechanism.AesKeyGen, ImportKeyPair.TransportTemplate.Set(ValueLength, 32).SetTrue(Extractable));

        // SoftHSM 2.6 has OAEP only with SHA-1.
        (_oaep, var keyInTarget) = FirstAccepted([Pkcs11Mechanism.OaepSha256, Pkcs11Mechanism.OaepSha1], oaep =>
            (oaep, _pair.UnwrapTransportKey(oaep, source.Wrap(oaep, _targetPublicKey, keyInSource)))
        );

        // Tokens number the AES key wrap variants differently. So try each pair of mechanisms with a probe key.
        // Each variant has its own integrity check, so the probe unwraps only if both tokens use the same variant.
        var probe = source.Generate(Ck.Mechanism.AesKeyGen, ImportKeyPair.TransportTemplate.Set(ValueLength, 32).SetTrue(Extractable));
        var pairs =
            from wrapping in Wrappings
            from unwrapping in Wrappings
            select (Source: new Side(source, keyInSource, wrapping), Target: new Side(target, keyInTarget, unwrapping));
        (_source, _target) = FirstAccepted(pairs, sides =>
        {
            var wrappedProbe = sides.Source.Wrap(probe);
            target.Destroy(target.Unwrap(sides.Target.Wrapping, keyInTarget, wrappedProbe, ImportKeyPair.TransportTemplate));
            return sides;
        });
    }

    /// <summary>Whether a secret key must be wrapped with RSA, because its length may not be a multiple of 8.</summary>
    /// <remarks>With AES key wrap, SoftHSM 2.6 would append zeros to such a key.</remarks>
    public static bool NeedsRsa(ObjectAttributes key) =>
        key is { Class: Ck.Class.SecretKey, KeyType: not (Ck.KeyType.Aes or Ck.KeyType.Des3) }
        && (key.Number(ValueLength) == 0 || key.Number(ValueLength) % 8 != 0);

    public byte[] Wrap(TokenObject key) => NeedsRsa(key.Attributes) ? _source.Token.Wrap(_oaep, _targetPublicKey, key.Handle) : _source.Wrap(key.Handle);

    /// <summary>Unwraps the key. If the target refuses a key that is not sensitive, retries as sensitive.</summary>
    /// <remarks>A cluster with the setting wrap-with-trusted refuses such keys.</remarks>
    public ulong Unwrap(TokenObject key, byte[] wrapped, ObjectAttributes template)
    {
        try
        {
            return UnwrapOnce(key, wrapped, template);
        }
        catch (Pkcs11Exception refused) when (refused.Result == Ck.Result.CKR_TEMPLATE_INCONSISTENT && !key.Attributes.IsTrue(Sensitive))
        {
            return UnwrapOnce(key, wrapped, template.Set(Sensitive, true));
        }
    }

    /// <summary>AES key wrap is deterministic, so equal secret keys give equal results.</summary>
    public bool WrapsEqually(ulong original, ulong copy) => _source.Wrap(original).SequenceEqual(_target.Wrap(copy));

    private ulong UnwrapOnce(TokenObject key, byte[] wrapped, ObjectAttributes template) =>
        NeedsRsa(key.Attributes) ? _pair.UnwrapSecret(_oaep, wrapped, template) : _target.Token.Unwrap(_target.Wrapping, _target.Key, wrapped, template);

    private static TResult FirstAccepted<T, TResult>(IEnumerable<T> choices, Func<T, TResult> attempt)
    {
        List<Pkcs11Exception> refusals = [];
        foreach (var choice in choices)
        {
            try
            {
                return attempt(choice);
            }
            catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
            {
                refusals.Add(refused);
            }
        }

        // Nobody can trust the channel's keys, because they end with this run.
        if (refusals.TrueForAll(refused => refused.Result == Ck.Result.CKR_KEY_NOT_WRAPPABLE))
        {
            throw new RefusalException(
                "The source wraps no key under a temporary key. In a Strongroom cluster, the setting wrap-with-trusted forbids that.",
                "Its admins can run `strongroom setting set wrap-with-trusted off`, and turn it on again after the move. To keep it on, see \"Move out\" in docs/use/migration.md."
            );
        }

        throw new RefusalException(
            $"The two tokens have no way of wrapping keys in common:\n{string.Join('\n', refusals.Select(refused => refused.Message).Distinct())}",
            "Both tokens must allow RSA-OAEP and AES key wrap with padding for temporary keys."
        );
    }

    private sealed record Side(Pkcs11Token Token, ulong Key, Ck.Mechanism Wrapping)
    {
        public byte[] Wrap(ulong key) => Token.Wrap(Wrapping, Key, key);
    }
}
