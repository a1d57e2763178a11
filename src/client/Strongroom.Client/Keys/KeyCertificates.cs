using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Pkcs11;

namespace Strongroom.Client.Keys;

/// <summary>
/// Stores certificates as objects with the label and id of their key. Every user can create a public certificate for any key, so only the
/// user's own certificates are returned. Those that this class stores are private objects, and are preferred.
/// </summary>
internal sealed class KeyCertificates(StandingLogin login)
{
    private static readonly WireAttribute Class = KeyTemplate.Number(Cka.Class, Cko.Certificate);

    public async Task<X509Certificate2> GetAsync(HsmKey key, CancellationToken cancel)
    {
        var (publicKey, id) = await ReadPublicKeyAndIdAsync(key, cancel).InContext();
        List<WireAttribute[]> searches = [PrivateWithLabel(key.Label), [Class, KeyTemplate.Label(key.Label)]];
        if (id.Length > 0)
        {
            searches.Add([Class, new(Cka.Id, id)]);
        }

        foreach (var search in searches)
        {
            var found = await FindAsync(search, publicKey, cancel).InContext();
            if (found.Count > 0)
            {
                // Concurrent writers can leave several certificates. All programs then choose the same one.
                var newest = found.MaxBy(stored => (stored.NotBefore, stored.Handle));
                return X509CertificateLoader.LoadCertificate(newest.Value);
            }
        }

        throw new KeyNotFoundException($"The key with the label {key.Label} has no certificate. Store one with SetCertificateAsync.");
    }

    /// <summary>Stores the certificate before it deletes the old ones, so the key always has one.</summary>
    /// <returns>Always true, because <see cref="OwnThreads"/> needs a result.</returns>
    public async Task<bool> SetAsync(HsmKey key, X509Certificate2 certificate, CancellationToken cancel)
    {
        var (publicKey, id) = await ReadPublicKeyAndIdAsync(key, cancel).InContext();
        if (!IsFor(certificate, publicKey))
        {
            throw new CryptographicException($"The certificate for {certificate.Subject} does not belong to the key with the label {key.Label}.");
        }

        var serialNumber = new AsnWriter(AsnEncodingRules.DER);
        serialNumber.WriteInteger(new BigInteger(certificate.SerialNumberBytes.Span, isBigEndian: true));
        WireAttribute[] template =
        [
            .. PrivateWithLabel(key.Label),
            KeyTemplate.Flag(Cka.Token),
            KeyTemplate.Number(Cka.CertificateType, 0), // CKC_X_509
            new(Cka.Id, id),
            new(Cka.Subject, certificate.SubjectName.RawData),
            new(Cka.Issuer, certificate.IssuerName.RawData),
            new(Cka.SerialNumber, serialNumber.Encode()),
            new(Cka.Value, certificate.RawData),
        ];
        var former = await FindOwnAsync(key.Label, publicKey, cancel).InContext();
        await login.AskAsync(session => session.CreateObjectAsync(template, cancel), cancel).InContext();
        foreach (var handle in former)
        {
            await login.DestroyAsync(handle, CancellationToken.None).InContext();
        }

        return true;
    }

    /// <summary>Returns the certificates that this user has stored for a key.</summary>
    public async Task<ulong[]> FindOwnAsync(string label, byte[] publicKey, CancellationToken cancel) =>
        [.. (await FindAsync(PrivateWithLabel(label), publicKey, cancel).InContext()).Select(stored => stored.Handle)];

    private static WireAttribute[] PrivateWithLabel(string label) => [Class, KeyTemplate.Flag(Cka.Private), KeyTemplate.Label(label)];

    private static bool IsFor(X509Certificate2 certificate, byte[] publicKey) => certificate.PublicKey.ExportSubjectPublicKeyInfo().SequenceEqual(publicKey);

    private async Task<(byte[] PublicKey, byte[] Id)> ReadPublicKeyAndIdAsync(HsmKey key, CancellationToken cancel)
    {
        var values = await login.ReadAsync(key.Handle, [Cka.PublicKeyInfo, Cka.Id], cancel).InContext();
        return (values[0], values[1]);
    }

    private async Task<List<(ulong Handle, DateTime NotBefore, byte[] Value)>> FindAsync(WireAttribute[] search, byte[] publicKey, CancellationToken cancel)
    {
        List<(ulong, DateTime, byte[])> certificatesOfKey = [];
        foreach (var handle in await login.FindAsync(search, cancel).InContext())
        {
            var value = await login.TryReadAsync(handle, [Cka.Value, Cka.SrOwned], cancel).InContext() is [var bytes, [not 0]] ? bytes : null;
            try
            {
                using var certificate = value is null or [] ? null : X509CertificateLoader.LoadCertificate(value);
                if (certificate is not null && IsFor(certificate, publicKey))
                {
                    certificatesOfKey.Add((handle, certificate.NotBefore.ToUniversalTime(), value!));
                }
            }
            catch (CryptographicException)
            {
                // Skip the object. The HSM does not check that its value is a certificate.
            }
        }

        return certificatesOfKey;
    }
}
