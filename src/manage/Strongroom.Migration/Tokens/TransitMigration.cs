using System.Buffers.Text;
using System.Text;
using Strongroom.Files;
using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Makes each version of an exportable transit key an object of the HSM. Vault wraps it under a public key of the HSM (byok-export).</summary>
internal sealed class TransitMigration(TransitClient vault, Pkcs11Token token, MigrationReport report)
{
    // Vault wraps only under its own keys, so the HSM's public key becomes a transit key with this name for a moment.
    private const string TemporaryKeyPrefix = "strongroom-migrate-";
    private readonly string _temporaryKeyName = TemporaryKeyPrefix + RandomNumberGenerator.GetHexString(8, lowercase: true);
    private ImportKeyPair? _importKeyPair;

    /// <summary>Moves all keys, and then deletes the run's temporary key in Vault.</summary>
    public async Task RunAsync()
    {
        var names = (await vault.CallAsync(HttpMethod.Get, "keys?list=true"))["keys"] as JsonArray ?? [];
        try
        {
            foreach (var name in report.Track(names.Select(name => $"{name}").Where(name => !IsTemporaryKey(name))))
            {
                try
                {
                    await MoveAsync(name);
                }
                catch (RefusalException refused) when (refused.InnerException is null)
                {
                    // Vault answered, but refused this key. An inner exception means no answer, and ends the run.
                    report.Add("key", name, MoveResult.Failed(refused.Message));
                }
            }
        }
        finally
        {
            if (_importKeyPair is not null)
            {
                var config = new JsonObject { ["deletion_allowed"] = true };
                await vault.CallDespiteCancelAsync(HttpMethod.Post, $"keys/{_temporaryKeyName}/config", config);
                await vault.CallDespiteCancelAsync(HttpMethod.Delete, $"keys/{_temporaryKeyName}");
            }
        }
    }

    // Whether a transit key is the temporary wrapping key of this migration or of an earlier one.
    private bool IsTemporaryKey(string name) =>
        name.StartsWith(TemporaryKeyPrefix, StringComparison.Ordinal)
        && name.Length == _temporaryKeyName.Length
        && name[TemporaryKeyPrefix.Length..].All(char.IsAsciiHexDigitLower);

    // Returns the operation that Vault forbids for versions below min_encryption_version.
    private static Ck.Attribute EncryptOrSignUseOf(ObjectAttributes key) => key.KeyType == Ck.KeyType.Aes ? Encrypt : Sign;

    private static ObjectAttributes? TemplateOf(string type) =>
        type switch
        {
            "aes128-gcm96" or "aes256-gcm96" => ObjectAttributes.Of(Ck.Class.SecretKey, Ck.KeyType.Aes).SetTrue(Encrypt, Decrypt),
            "hmac" => ObjectAttributes.Of(Ck.Class.SecretKey, Ck.KeyType.Generic).SetTrue(Sign, Verify),
            "rsa-2048" or "rsa-3072" or "rsa-4096" => ObjectAttributes.Of(Ck.Class.PrivateKey, Ck.KeyType.Rsa).SetTrue(Sign, Decrypt),
            "ecdsa-p256" or "ecdsa-p384" or "ecdsa-p521" => ObjectAttributes.Of(Ck.Class.PrivateKey, Ck.KeyType.Ec).SetTrue(Sign),
            "ed25519" => ObjectAttributes.Of(Ck.Class.PrivateKey, Ck.KeyType.Edwards).SetTrue(Sign),
            _ => null,
        };

    private static string? FindObstacle(JsonObject key, int latestVersion)
    {
        if (TemplateOf($"{key["type"]}") is null)
        {
            return "the HSM does not have this type";
        }

        if ($"{key["derived"]}" == "true")
        {
            return "Vault derives a key from it for each context";
        }

        if ($"{key["exportable"]}" != "true")
        {
            return "it is not exportable; Vault's setting exportable=true can't be undone";
        }

        return latestVersion < 1 ? "Vault names no version of it" : null;
    }

    private async Task MoveAsync(string name)
    {
        var escapedName = Uri.EscapeDataString(name);
        var key = await vault.CallAsync(HttpMethod.Get, $"keys/{escapedName}");
        var type = $"{key["type"]}";
        int Number(string member) => int.TryParse($"{key[member]}", out var number) ? number : 0;
        if (FindObstacle(key, Number("latest_version")) is { } obstacle)
        {
            report.Add($"{type} key", name, MoveResult.Stays(obstacle));
            return;
        }

        for (var version = Math.Max(Number("min_available_version"), 1); version <= Number("latest_version"); version++)
        {
            var label = $"{name}-v{version}";
            var template = TemplateOf(type)!.Set(Label, label);
            template.Set(Id, template.Class == Ck.Class.PrivateKey ? KeyPairId.CreateProvisional() : Encoding.UTF8.GetBytes(label));
            try
            {
                var isArchived = version < Number("min_decryption_version");
                var isRetired = version < Number("min_encryption_version"); // Vault no longer encrypts with it.
                var result = isArchived ? DescribeArchived(template) : await MoveAsync(escapedName, version, template, isRetired);
                report.Add($"{type} key", label, result);
            }
            catch (Exception refused) when (refused is Pkcs11Exception { IsTokenLost: false } or RefusalException { InnerException: null } or FormatException)
            {
                report.Add($"{type} key", label, MoveResult.Failed(refused.Message));
            }
        }

        if (type != "hmac")
        {
            report.Add(
                "HMAC keys",
                name,
                MoveResult.Stays("each version has a second key for transit/hmac, which Vault can't wrap; if you use it, compute the MACs again")
            );
        }
    }

    private List<ulong> FindByLabel(ObjectAttributes template) => token.Find(ObjectAttributes.Of(template.Class).SetTrue(Token).CopyFrom(template, Label));

    private MoveResult DescribeArchived(ObjectAttributes template) =>
        FindByLabel(template) is []
            ? MoveResult.Stays("it is below min_decryption_version; lower that setting to move it, or trim it in Vault")
            : MoveResult.Failed("it is below min_decryption_version, but the HSM has a key with its label; delete that key, or lower the setting");

    // A retired version is below min_encryption_version, so its copy must not encrypt or sign.
    private async Task<MoveResult> MoveAsync(string name, int version, ObjectAttributes template, bool isRetired)
    {
        var existing = FindByLabel(template);
        var encryptOrSign = EncryptOrSignUseOf(template);
        if (existing is [] && report.IsDryRun)
        {
            return new(MoveOutcome.Moved, Detail: "");
        }

        var handle = existing is [] ? await ImportAsync(name, version, template.SetTrue(Token).Set(encryptOrSign, !isRetired)) : existing[0];
        var isUseAllowed = token.Read(handle, encryptOrSign).IsTrue(encryptOrSign);
        if (!isUseAllowed && report.IsDryRun)
        {
            return new(MoveOutcome.Present, "not verified in a dry run", NeedsOriginal: true);
        }

        var isSameKey = isUseAllowed
            ? await IsAcceptedByVaultAsync(name, version, template.KeyType, handle)
            : await CompareThroughCopyAsync(name, version, template, handle);
        if (!isSameKey)
        {
            return MoveResult.Failed("the HSM has another key with this label; rename or delete it");
        }

        var useName = encryptOrSign == Encrypt ? "encrypt" : "sign";
        if (isUseAllowed && isRetired)
        {
            return MoveResult.Failed($"it is below min_encryption_version, but its copy can {useName}; set the copy's attribute {useName} to false");
        }

        if (template.Class == Ck.Class.PrivateKey && !report.IsDryRun)
        {
            PublicHalf.Ensure(token, handle, onlyVerifies: !isUseAllowed);
        }

        var verification = template.KeyType == Ck.KeyType.Aes ? "encryption" : "a signature";
        var asInVault = isRetired ? ", as in Vault" : "";
        var limit = isUseAllowed ? "" : $"; the copy can't {useName}{asInVault}";
        var outcome = existing is [] ? MoveOutcome.Moved : MoveOutcome.Present;
        return new(outcome, $"verified by {verification}{limit}", NeedsOriginal: !isUseAllowed && !isRetired);
    }

    // Vault can check only keys that may encrypt or sign. For any other key, this imports a probe: a temporary copy
    // that has this permission. Vault checks the probe, and the HSM then compares the probe with the key.
    private async Task<bool> CompareThroughCopyAsync(string name, int version, ObjectAttributes template, ulong key)
    {
        var probe = await ImportAsync(name, version, template.Set(Token, false).SetTrue(EncryptOrSignUseOf(template)));
        try
        {
            var challenge = Challenge.Create();
            byte[] Read(ulong handle, Ck.Attribute part) => token.Read(handle, part)[part];
            bool HasSame(Ck.Attribute part) => Read(probe, part) is [_, ..] value && value.SequenceEqual(Read(key, part));
            return await IsAcceptedByVaultAsync(name, version, template.KeyType, probe)
                && template.KeyType switch
                {
                    Ck.KeyType.Aes => token.Decrypt(Ck.Mechanism.AesEcb, key, token.Encrypt(Ck.Mechanism.AesEcb, probe, challenge)).SequenceEqual(challenge),
                    Ck.KeyType.Generic => token.Verify(Ck.Mechanism.Sha256Hmac, key, challenge, token.Sign(Ck.Mechanism.Sha256Hmac, probe, challenge)),
                    _ => HasSame(template.KeyType == Ck.KeyType.Rsa ? Modulus : EcPoint),
                };
        }
        finally
        {
            token.Destroy(probe);
        }
    }

    private async Task<ulong> ImportAsync(string name, int version, ObjectAttributes template)
    {
        if (_importKeyPair is null)
        {
            var pair = new ImportKeyPair(token);
            using var rsa = ImportKeyPair.ToRsa(pair.PublicKey);
            var recipient = new JsonObject { ["type"] = $"rsa-{ImportKeyPair.Bits}", ["public_key"] = rsa.ExportSubjectPublicKeyInfoPem() };

            // Don't cancel this call, because RunAsync must know whether Vault has a temporary key to delete.
            await vault.CallDespiteCancelAsync(HttpMethod.Post, $"keys/{_temporaryKeyName}/import", recipient);
            _importKeyPair = pair;
        }

        var exported = await vault.CallAsync(HttpMethod.Get, $"byok-export/{_temporaryKeyName}/{name}/{version}?hash=SHA256");
        var wrappedKey = (exported["keys"] as JsonObject)?[$"{version}"];
        return _importKeyPair.Import(Convert.FromBase64String($"{wrappedKey}"), template);
    }

    // The HSM encrypts or signs, and Vault checks. Vault can't encrypt or sign below min_encryption_version.
    private async Task<bool> IsAcceptedByVaultAsync(string name, int version, Ck.KeyType type, ulong key)
    {
        var challenge = Challenge.Create();
        string InVaultFormat(byte[] value) => $"vault:v{version}:{(type == Ck.KeyType.Ec ? Base64Url.EncodeToString(value) : Convert.ToBase64String(value))}";
        if (type == Ck.KeyType.Aes)
        {
            var item = new JsonObject { ["ciphertext"] = InVaultFormat(token.Encrypt(Pkcs11Mechanism.GcmWithIvFirst, key, challenge)) };
            var decrypted = await vault.CallAsync(HttpMethod.Post, $"decrypt/{name}", new() { ["batch_input"] = new JsonArray(item) });
            return decrypted["batch_results"] is JsonArray and [JsonObject result] && $"{result["plaintext"]}" == Convert.ToBase64String(challenge);
        }

        var signature = type switch
        {
            Ck.KeyType.Rsa => token.Sign(Ck.Mechanism.Sha256Rsa, key, challenge),
            Ck.KeyType.Ec => token.Sign(Ck.Mechanism.Ecdsa, key, SHA512.HashData(challenge)),
            Ck.KeyType.Edwards => token.Sign(Ck.Mechanism.Eddsa, key, challenge),
            _ => token.Sign(Ck.Mechanism.Sha256Hmac, key, challenge),
        };
        var request = new JsonObject
        {
            ["input"] = Convert.ToBase64String(challenge),
            [type == Ck.KeyType.Generic ? "hmac" : "signature"] = InVaultFormat(signature),
            ["hash_algorithm"] = type == Ck.KeyType.Ec ? "sha2-512" : "sha2-256", // FIPS mode demands a hash that is as strong as the curve.
            ["signature_algorithm"] = "pkcs1v15",
            ["marshaling_algorithm"] = type == Ck.KeyType.Ec ? "jws" : "asn1",
        };
        var verdict = await vault.CallAsync(HttpMethod.Post, $"verify/{name}", request);
        return $"{verdict["valid"]}" == "true";
    }
}
