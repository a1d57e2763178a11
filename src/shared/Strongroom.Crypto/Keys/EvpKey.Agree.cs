namespace Strongroom.Crypto;

public sealed unsafe partial class EvpKey
{
    /// <summary>Diffie-Hellman: computes the shared secret of this private key and a public key (SP 800-56A 5.7.1.2; RFC 7748 6).</summary>
    /// <param name="peer">A public key of the same curve.</param>
    /// <returns>The secret, as long as a coordinate. Null if the public key is a point of low order.</returns>
    public SecretBuffer? Agree(EvpKey peer)
    {
        using var lease = new Lease(this);
        using var peerLease = new Lease(peer);
        var context = NewContext();
        try
        {
            nuint length = 0;
            LibCrypto.Must(LibCrypto.EVP_PKEY_derive_init_ex(context, null), "EVP_PKEY_derive_init_ex");
            if (LibCrypto.EVP_PKEY_derive_set_peer(context, peer.handle) != 1 || LibCrypto.EVP_PKEY_derive(context, null, &length) != 1)
            {
                return null;
            }

            using var secret = SecretBuffer.Allocate((int)length);
            var isDerived = LibCrypto.EVP_PKEY_derive(context, secret.Pointer, &length) == 1;
            return isDerived && (int)length == secret.Length ? secret.Move() : null;
        }
        finally
        {
            LibCrypto.ERR_clear_error();
            LibCrypto.EVP_PKEY_CTX_free(context);
        }
    }
}
