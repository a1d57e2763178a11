using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Strongroom.KeyFiles;
using Strongroom.Pkcs11;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Imports keys and certificates. The id of each object is a hash of its public key, so a certificate gets the id of its key.</summary>
internal sealed class FileMigration(Pkcs11Token token, FileLabels labels, MigrationReport report)
{
    private const int IdLength = 20;
    private readonly Lazy<ImportKeyPair> _import = new(() => new ImportKeyPair(token));

    // The labels of the keys that are in the HSM, or that a dry run would have moved. By id.
    private readonly Dictionary<string, string> _labelOf = [];
    private readonly HashSet<string> _taken = [];

    public void Run(KeyFileReader contents)
    {
        var ids = contents.Keys.ToLookup(key => Convert.ToHexString(IdOf(key.PublicKey)));
        if (labels.Only is not null && ids.Count != 1)
        {
            throw new RefusalException($"--label needs exactly one private key, and {ids.Count} were read.", "For several keys, use --label-prefix.");
        }

        foreach (var key in report.Track(contents.Keys))
        {
            var label = labels.Prefix + (labels.Only ?? key.Label);
            report.Add(
                $"{key.Kind} private key",
                label,
                key.Obstacle is { } obstacle ? MoveResult.Failed(obstacle) : Try(() => Move(label, IdOf(key.PublicKey), key))
            );
        }

        foreach (var certificate in contents.Certificates.DistinctBy(certificate => certificate.GetCertHashString(HashAlgorithmName.SHA256)))
        {
            var id = IdOf(FileKey.PublicKeyOf(certificate, contents.Keys));
            var (key, moved) = (ids[Convert.ToHexString(id)].FirstOrDefault(), _labelOf.GetValueOrDefault(Convert.ToHexString(id)));
            var label = moved ?? labels.Prefix + (key?.Label ?? certificate.GetNameInfo(X509NameType.SimpleName, false));
            report.Add(
                "certificate",
                label,
                key is not null && moved is null ? MoveResult.Stays("its private key was not moved") : Try(() => Move(label, id, certificate))
            );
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

    private MoveResult Move(string label, byte[] id, FileKey key)
    {
        if (_labelOf.TryGetValue(Convert.ToHexString(id), out var earlier))
        {
            return new(MoveOutcome.Present, $"it is the same key as {earlier}, and has that label");
        }

        var same = token.Find(ObjectAttributes.Of(Ck.Class.PrivateKey).Allow(Token).Set(Id, id));
        if (same is [] && (_taken.Contains(label) || token.Find(ObjectAttributes.Of(Ck.Class.PrivateKey).Allow(Token).Set(Label, label)) is not []))
        {
            return MoveResult.Failed("another private key has this label; migrate this file separately, with --label or --label-prefix");
        }

        if (same is [] && report.IsDryRun)
        {
            _taken.Add(_labelOf[Convert.ToHexString(id)] = label);
            return new(MoveOutcome.Moved, key.IsForPss ? FileKey.PssNote : "");
        }

        var handle = same is [var found, ..] ? found : Import(label, id, key);
        if (!IsSame(handle, key))
        {
            return MoveResult.Failed($"the key with id {Convert.ToHexStringLower(id)} in the HSM is not the key in the file");
        }

        if (!report.IsDryRun)
        {
            PublicHalf.Ensure(token, handle);
        }

        var stored = _labelOf[Convert.ToHexString(id)] = same is []
            ? label
            : System.Text.Encoding.UTF8.GetString(TokenObject.Read(token, handle).Attributes[Label].AsSpan());
        var notes = (stored == label ? "" : $"; its label is {stored}") + (key.IsForPss ? $"; {FileKey.PssNote}" : "");
        return new(
            same is [] ? MoveOutcome.Moved : MoveOutcome.Present,
            $"verified by {(key.Type is Ckk.Rsa or Ckk.Ec ? "a signature" : "its public key")}{notes}; id {Convert.ToHexStringLower(id)}"
        );
    }

    private bool IsSame(ulong handle, FileKey key)
    {
        if (key.Type is not (Ckk.Rsa or Ckk.Ec))
        {
            // The HSM computes the point from the private key.
            return TokenObject.Read(token, handle).Attributes[EcPoint].AsSpan().EndsWith(key.PublicKey.AsSpan(^32));
        }

        var challenge = Challenge.Create();
        using AsymmetricAlgorithm known = key.Type == Ckk.Rsa ? RSA.Create() : ECDsa.Create();
        known.ImportSubjectPublicKeyInfo(key.PublicKey, out _);
        return known is RSA rsa
            ? rsa.VerifyData(challenge, token.Sign(Ck.Mechanism.Sha256Rsa, handle, challenge), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)known).VerifyData(challenge, token.Sign(Ck.Mechanism.Ecdsa, handle, SHA512.HashData(challenge)), HashAlgorithmName.SHA512);
    }

    private ulong Import(string label, byte[] id, FileKey key)
    {
        var template = ObjectAttributes.Of(Ck.Class.PrivateKey, (Ck.KeyType)key.Type).Set(Label, label).Set(Id, id).Allow(Token);
        template = key.Type switch
        {
            Ckk.Rsa => key.IsForPss ? template.Allow(Sign) : template.Allow(Sign, Decrypt),
            Ckk.Ec => template.Allow(Sign, Derive),
            Ckk.EcEdwards => template.Allow(Sign),
            _ => template.Allow(Derive),
        };
        using var recipient = ImportKeyPair.ToRsa(_import.Value.PublicKey);
        return _import.Value.Import(RsaAesWrapping.Wrap(recipient, key.PrivateKey), template);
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
