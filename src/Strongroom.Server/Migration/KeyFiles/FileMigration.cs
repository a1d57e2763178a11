using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Server.Migration.Pkcs11;
using Strongroom.Server.Migration.Tokens;
using static Strongroom.Server.Migration.Pkcs11.Ck.Attribute;

namespace Strongroom.Server.Migration.KeyFiles;

/// <summary>Imports keys and certificates. The id of each object is a hash of its public key, so a certificate gets the id of its key.</summary>
internal sealed class FileMigration(Pkcs11Token token, MigrationReport report)
{
    private const int IdLength = 20;
    private readonly Lazy<ImportKeyPair> _import = new(() => new ImportKeyPair(token));

    public void Run(FileContents contents)
    {
        Dictionary<string, (string Label, bool HasFailed)> keys = [];
        foreach (var (label, key) in contents.Keys)
        {
            var id = IdOf(key.ExportSubjectPublicKeyInfo());
            var result = Try(() => Move(label, id, key));
            keys.TryAdd(Convert.ToHexString(id), (label, result.Outcome == MoveOutcome.Failed));
            report.Add(key is RSA ? "RSA private key" : "EC private key", label, result);
        }

        foreach (var certificate in contents.Certificates.DistinctBy(certificate => certificate.GetCertHashString(HashAlgorithmName.SHA256)))
        {
            var id = IdOf(certificate.PublicKey.ExportSubjectPublicKeyInfo());
            var (label, hasFailed) = keys.GetValueOrDefault(Convert.ToHexString(id), (certificate.GetNameInfo(X509NameType.SimpleName, false), false));
            report.Add("certificate", label, hasFailed ? MoveResult.Stays("its private key was not moved") : Try(() => Move(label, id, certificate)));
        }
    }

    private static byte[] IdOf(byte[] publicKey) => SHA256.HashData(publicKey)[..IdLength];

    private static MoveResult Try(Func<MoveResult> move)
    {
        try
        {
            return move();
        }
        catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
        {
            return MoveResult.Failed(refused.Message);
        }
    }

    private MoveResult Move(string label, byte[] id, AsymmetricAlgorithm key)
    {
        var same = token.Find(ObjectAttributes.Of(Ck.Class.PrivateKey).Allow(Token).Set(Id, id));
        if (same is [] && token.Find(ObjectAttributes.Of(Ck.Class.PrivateKey).Allow(Token).Set(Label, label)) is not [])
        {
            return MoveResult.Failed("another private key has this label; rename the file or that key");
        }

        if (same is [] && report.IsDryRun)
        {
            return new(MoveOutcome.Moved, "");
        }

        var handle = same is [var found, ..] ? found : Import(label, id, key);
        var challenge = Challenge.Create();
        var isVerified = key is RSA rsa
            ? rsa.VerifyData(challenge, token.Sign(Ck.Mechanism.Sha256Rsa, handle, challenge), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).VerifyData(challenge, token.Sign(Ck.Mechanism.Ecdsa, handle, SHA256.HashData(challenge)), HashAlgorithmName.SHA256);
        if (!isVerified)
        {
            return MoveResult.Failed($"the key with id {Convert.ToHexStringLower(id)} in the HSM is not the key in the file");
        }

        if (!report.IsDryRun)
        {
            PublicHalf.Ensure(token, handle);
        }

        return new(same is [] ? MoveOutcome.Moved : MoveOutcome.Present, $"verified by a signature; id {Convert.ToHexStringLower(id)}");
    }

    private ulong Import(string label, byte[] id, AsymmetricAlgorithm key)
    {
        var template = ObjectAttributes.Of(Ck.Class.PrivateKey, key is RSA ? Ck.KeyType.Rsa : Ck.KeyType.Ec).Set(Label, label).Set(Id, id);
        using var recipient = ImportKeyPair.ToRsa(_import.Value.PublicKey);
        var plain = key.ExportPkcs8PrivateKey();
        try
        {
            return _import.Value.Import(RsaAesWrapping.Wrap(recipient, plain), template.Allow(Token, Sign, key is RSA ? Decrypt : Derive));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(plain);
        }
    }

    private MoveResult Move(string label, byte[] id, X509Certificate2 certificate)
    {
        var template = ObjectAttributes.Of(Ck.Class.Certificate).Allow(Token).Set(Id, id).Set(Value, certificate.RawData);
        if (token.Find(template) is not [])
        {
            return new(MoveOutcome.Present, certificate.Subject);
        }

        var serial = new AsnWriter(AsnEncodingRules.DER);
        serial.WriteInteger(new System.Numerics.BigInteger(certificate.SerialNumberBytes.Span, isBigEndian: true));
        if (!report.IsDryRun)
        {
            template.Set(CertificateType, 0UL).Set(Label, label).Set(SerialNumber, serial.Encode());
            token.Create(template.Set(Subject, certificate.SubjectName.RawData).Set(Issuer, certificate.IssuerName.RawData));
        }

        return new(MoveOutcome.Moved, certificate.Subject);
    }
}
