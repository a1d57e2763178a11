using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Strongroom.Server.Migration.KmsKeys;

/// <summary>Imports the material of a key again, if its owner imported it into the source. No KMS gives out other material.</summary>
internal sealed class ImportedMaterial(KmsCalls source, KmsCalls target, JsonObject key, string? folder)
{
    public const string Symmetric = "SYMMETRIC_DEFAULT";
    public const string Imported = "EXTERNAL";
    private const int Largest = 16 << 10;

    private string FileName => $"{Path.GetFileName(key.Field("KeyId"))}.bin";

    private bool IsSecretKey => SpecOf(key) == Symmetric || key.Field("KeyUsage") == "GENERATE_VERIFY_MAC";

    public static string SpecOf(JsonObject key) => new[] { key.Field("KeySpec"), key.Field("CustomerMasterKeySpec"), Symmetric }.First(spec => spec.Length > 0);

    /// <param name="copy">The counterpart's metadata. Null in a dry run, if the counterpart does not exist.</param>
    /// <param name="isDryRun">Whether to change nothing.</param>
    public async Task<MoveResult> MoveAsync(JsonObject? copy, bool isDryRun)
    {
        var where =
            copy is null ? ""
            : copy.Field("Arn") == key.Field("Arn") ? "same ARN; "
            : $"now {copy.Field("Arn")}; ";
        if (key.Field("Origin") != Imported)
        {
            var duty = key.Field("KeyUsage") switch
            {
                "ENCRYPT_DECRYPT" => "re-encrypt its data",
                "GENERATE_VERIFY_MAC" => "compute its MACs again",
                _ => "certify or distribute the new public key",
            };
            return new(MoveOutcome.Replaced, $"{where}its material can't leave the KMS; {duty}");
        }

        var isMissing = copy is null || copy.Field("KeyState") == "PendingImport";
        if (isMissing && (folder is null || new FileInfo(Path.Combine(folder, FileName)) is not { Exists: true, Length: > 0 and <= Largest }))
        {
            return MoveResult.Stays($"{where}its material was imported; give --material a folder with {FileName}");
        }

        if (copy is null || (isMissing && isDryRun))
        {
            return new(MoveOutcome.Moved, "");
        }

        if (isMissing)
        {
            await ImportAsync(copy.Field("KeyId")).ConfigureAwait(false);
        }

        var outcome = isMissing ? MoveOutcome.Moved : MoveOutcome.Present;
        return SpecOf(key) == Symmetric ? new(outcome, $"{where}not verified, because each KMS has its own ciphertexts; re-encrypt its data")
            : key.Field("KeyState") != "Enabled" || copy.Field("KeyState") == "Disabled" ? new(outcome, $"{where}not verified, because the key is not enabled")
            : await IsSameAsync(copy.Field("KeyId")).ConfigureAwait(false) ? new(outcome, $"{where}verified by {(IsSecretKey ? "a MAC" : "its public key")}")
            : MoveResult.Failed($"{where}its material differs from the original's; schedule the deletion of the new key, and correct {FileName}");
    }

    private async Task ImportAsync(string copyId)
    {
        var path = Path.Combine(folder!, FileName);
        var material = File.ReadAllBytes(path);
        try
        {
            await target.ImportAsync(copyId, material, IsSecretKey, key.Pick("ValidTo")).ConfigureAwait(false);
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            throw new RefusalException($"Cannot wrap {path}: {error.Message}", "The file must contain only the key's bytes.", error);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(material);
        }
    }

    private async Task<bool> IsSameAsync(string copyId)
    {
        var message = Convert.ToBase64String(Challenge.Create());
        var algorithm = SpecOf(key).Replace("HMAC_", "HMAC_SHA_", StringComparison.Ordinal);
        async Task<string> AskAsync(KmsCalls kms, string id) =>
            IsSecretKey
                ? (await kms.CallAsync("GenerateMac", id, new() { ["Message"] = message, ["MacAlgorithm"] = algorithm }).ConfigureAwait(false)).Field("Mac")
                : (await kms.CallAsync("GetPublicKey", id).ConfigureAwait(false)).Field("PublicKey");
        return await AskAsync(source, key.Field("Arn")).ConfigureAwait(false) == await AskAsync(target, copyId).ConfigureAwait(false);
    }
}
