using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Files;
using Strongroom.KeyFiles;
using Strongroom.KeyFiles.Importing;
using Strongroom.Pkcs11;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Imports the keys and certificates of files. A certificate gets the label and id of its key.</summary>
internal sealed class FileMigration(Pkcs11Token token, FileImportOptions options, MigrationReport report)
{
    private readonly TokenTarget _target = new(token);

    // The keys that are in the HSM, or that a dry run would have moved. By their public keys.
    private readonly Dictionary<string, (string Label, byte[] Id)> _movedKeys = [];
    private readonly HashSet<string> _usedLabels = [];

    public async Task RunAsync(KeyFileReader contents)
    {
        var keysByHex = contents.Keys.ToLookup(key => Convert.ToHexString(key.PublicKey));
        if (options.Label is not null && keysByHex.Count != 1)
        {
            throw new RefusalException($"--label needs exactly one private key, and {keysByHex.Count} were read.", "For several keys, use --label-prefix.");
        }

        foreach (var key in report.Track(contents.Keys))
        {
            var label = options.Prefix + (options.Label ?? key.Label);
            var result = key.Obstacle is { } obstacle ? MoveResult.Failed(obstacle) : await CatchFailureAsync(() => MoveKeyAsync(label, key));
            report.Add($"{key.Kind} private key", label, result);
        }

        // A certificate takes the names of its key, which comes from this run or from an earlier one.
        foreach (var certificate in contents.Certificates.DistinctBy(certificate => certificate.GetCertHashString(HashAlgorithmName.SHA256)))
        {
            var publicKey = FileKey.PublicKeyOf(certificate, contents.Keys);
            var publicKeyHex = Convert.ToHexString(publicKey);
            var key = keysByHex[publicKeyHex].FirstOrDefault();
            var isKeyMoved = _movedKeys.TryGetValue(publicKeyHex, out var namesOfMovedKey);
            string OwnLabel() => key?.Label ?? certificate.GetNameInfo(X509NameType.SimpleName, false);
            var knownNames = isKeyMoved ? namesOfMovedKey : await FindLabelAndIdAsync(publicKey);
            var (label, id) = knownNames ?? (options.Prefix + OwnLabel(), KeyPairId.Of(publicKey));
            var keyStays = key is not null && !isKeyMoved;
            var result = keyStays
                ? MoveResult.Stays("its private key was not moved")
                : await CatchFailureAsync(() => Task.FromResult(MoveCertificate(label, id, certificate)));
            report.Add("certificate", label, result);
        }
    }

    private static async Task<MoveResult> CatchFailureAsync(Func<Task<MoveResult>> move)
    {
        try
        {
            return await move();
        }
        catch (Exception refused) when (refused is KeyFileException or Pkcs11Exception { IsTokenLost: false })
        {
            return MoveResult.Failed(refused.Message);
        }
    }

    private static ObjectAttributes UsesOf(FileKey key)
    {
        Ck.Attribute[] uses = key.Type switch
        {
            Ckk.Rsa when !key.IsForPss => [Sign, Decrypt],
            Ckk.Ec => [Sign, Derive],
            Ckk.EcMontgomery => [Derive],
            _ => [Sign],
        };
        return ObjectAttributes.Of(Ck.Class.PrivateKey, (Ck.KeyType)key.Type).SetTrue(uses);
    }

    private async Task<MoveResult> MoveKeyAsync(string label, FileKey key)
    {
        var publicKeyHex = Convert.ToHexString(key.PublicKey);
        var id = KeyPairId.Of(key.PublicKey);
        if (_movedKeys.TryGetValue(publicKeyHex, out var earlier))
        {
            return new(MoveOutcome.Present, $"it is the same key as {earlier.Label}, and has that label");
        }

        using var clearKey = key.ToClearKey();
        var importer = new KeyImporter(_target, clearKey);
        var required = options.ForbidsExport ? new ObjectAttributes().Set(Extractable, false) : new();
        var wanted = TokenTarget.TemplateOf(required, defaults: UsesOf(key).SetTrue(Token).Set(Label, label).Set(Id, id));
        var existing = await importer.FindAsync(wanted);
        if (existing is null && !TryReserveLabel(label))
        {
            return MoveResult.Failed("another private key has this label; migrate this file separately, with --label or --label-prefix");
        }

        var publicTemplate = TokenTarget.TemplateOf(new(), PublicHalf.Template(UsesOf(key)));
        var inHsm = existing;
        var isNew = existing is null;
        if (!report.IsDryRun)
        {
            (inHsm, _, isNew) = await importer.StoreAsync(wanted, publicTemplate);
        }

        if (inHsm is not { } handle) // a dry run for a key that the HSM does not have
        {
            await importer.ProbeAsync(wanted);
            _movedKeys[publicKeyHex] = (label, id);
            return new(MoveOutcome.Moved, string.Join("; ", clearKey.Notes));
        }

        // A key that was already stored may not be allowed to sign.
        var canSign = isNew && (key.Type is Ckk.Rsa or Ckk.Ec);
        var isSameKey = canSign ? SignsForPublicKey(handle, key) : await importer.FindAsync(wanted) is not null;
        if (!isSameKey)
        {
            return MoveResult.Failed("the key in the HSM is not the key in the file");
        }

        var stored = TokenObject.Read(token, handle);

        // A key that was already stored may lack an id. TrySetId then gives it one.
        var hasId = stored.Attributes[Id] is not [] || report.IsDryRun || TrySetId(stored, id);
        var finalId = stored.Attributes[Id] is [_, ..] storedId ? storedId : id;
        if (!isNew && !report.IsDryRun && stored.Attributes[Id].SequenceEqual(id))
        {
            TrySetPublicIds(stored, id); // An interrupted run may have set only the private key's id.
        }

        _movedKeys[publicKeyHex] = (LabelOf(handle), finalId);
        var missingUses = (stored with { Attributes = UsesOf(key) }).UsesMissingIn(stored).ToArray();
        string[] details =
        [
            $"verified by {(canSign ? "a signature" : "its public key")}{DescribeOtherLabel(handle, label)}",
            .. missingUses.Select(use => $"it does not permit {use}"),
            .. clearKey.Notes,
            $"{(hasId ? "id" : "the HSM refuses to give it the id")} {Convert.ToHexStringLower(finalId)}",
        ];
        bool IsOptional(Ck.Attribute use) => key.Type == Ckk.Ec && use == Derive;
        var lacksNeededUse = !missingUses.All(IsOptional);
        var outcome = isNew ? MoveOutcome.Moved : MoveOutcome.Present;
        return new(outcome, string.Join("; ", details), NeedsOriginal: !hasId || lacksNeededUse);
    }

    // Returns false if the label is taken: by an earlier key of this run, or by a private key in the HSM.
    private bool TryReserveLabel(string label)
    {
        var withLabel = ObjectAttributes.Of(Ck.Class.PrivateKey).SetTrue(Token).Set(Label, label);
        return _usedLabels.Add(label) && token.Find(withLabel) is [];
    }

    // Returns the label and the id of a private key that an earlier command has stored.
    private async Task<(string Label, byte[] Id)?> FindLabelAndIdAsync(byte[] publicKey)
    {
        if (await KeyImporter.FindPrivateKeyAsync(_target, publicKey) is not { } handle)
        {
            return null;
        }

        var stored = TokenObject.Read(token, handle);
        var id = KeyPairId.Of(publicKey);
        if (stored.Attributes[Id] is [_, ..] storedId)
        {
            return (LabelOf(handle), storedId);
        }

        return report.IsDryRun || TrySetId(stored, id) ? (LabelOf(handle), id) : null;
    }

    // Sets the id of a key and its public keys. Java needs it to find the certificate.
    private bool TrySetId(TokenObject key, byte[] id) => token.TrySet(key.Handle, new ObjectAttributes().Set(Id, id)) && TrySetPublicIds(key, id);

    private bool TrySetPublicIds(TokenObject key, byte[] id)
    {
        var withoutId = ObjectAttributes.Of(Ck.Class.PublicKey).SetTrue(Token).Set(Id, []).CopyFrom(key.Attributes, Modulus, EcPoint);
        var publicKeys = token.Find(withoutId).Where(_target.IsOwned);
        return publicKeys.All(handle => token.TrySet(handle, new ObjectAttributes().Set(Id, id)));
    }

    private string LabelOf(ulong handle) => Encoding.UTF8.GetString(token.Read(handle, Label)[Label]);

    private string DescribeOtherLabel(ulong handle, string expected)
    {
        var label = LabelOf(handle);
        return label == expected ? "" : $"; its label is {label}";
    }

    private bool SignsForPublicKey(ulong handle, FileKey key)
    {
        var challenge = Challenge.Create();
        using AsymmetricAlgorithm publicKey = key.Type == Ckk.Rsa ? RSA.Create() : ECDsa.Create();
        publicKey.ImportSubjectPublicKeyInfo(key.PublicKey, out _);
        return publicKey is RSA rsa
            ? rsa.VerifyData(challenge, token.Sign(Ck.Mechanism.Sha256Rsa, handle, challenge), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)publicKey).VerifyData(challenge, token.Sign(Ck.Mechanism.Ecdsa, handle, SHA512.HashData(challenge)), HashAlgorithmName.SHA512);
    }

    private MoveResult MoveCertificate(string label, byte[] id, X509Certificate2 certificate)
    {
        var template = ObjectAttributes.Of(Ck.Class.Certificate).SetTrue(Token).Set(Id, id).Set(Value, certificate.RawData);
        var copies = token.Find(template);

        // The label is ambiguous if both a private key and a different certificate already have it.
        var isAmbiguous = WithLabel(Ck.Class.PrivateKey) is not [] && WithLabel(Ck.Class.Certificate).Except(copies).Any();
        var detail =
            certificate.Subject
            + (isAmbiguous ? "; a key's other certificate has this label too, so programs can get either. Delete the one that you don't need" : "");
        if (copies is [var stored, ..])
        {
            return new(MoveOutcome.Present, detail + DescribeOtherLabel(stored, label), NeedsOriginal: isAmbiguous);
        }

        var serial = new AsnWriter(AsnEncodingRules.DER);
        serial.WriteInteger(new System.Numerics.BigInteger(certificate.SerialNumberBytes.Span, isBigEndian: true));
        if (!report.IsDryRun)
        {
            template.Set(CertificateType, 0UL).Set(Label, label).Set(SerialNumber, serial.Encode()); // 0: CKC_X_509
            token.Create(template.Set(Subject, certificate.SubjectName.RawData).Set(Issuer, certificate.IssuerName.RawData));
        }

        return new(MoveOutcome.Moved, detail, NeedsOriginal: isAmbiguous);

        List<ulong> WithLabel(Ck.Class kind) => token.Find(ObjectAttributes.Of(kind).SetTrue(Token).Set(Label, label));
    }
}
