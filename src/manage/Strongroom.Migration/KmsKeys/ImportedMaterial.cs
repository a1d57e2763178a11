using Strongroom.Files;

namespace Strongroom.Migration.KmsKeys;

/// <summary>Imports the material of a key again, if its owner imported it into the source. No KMS gives out other material.</summary>
/// <param name="key">The original's metadata.</param>
/// <param name="folder">The folder with the material, or null.</param>
/// <param name="isAwaited">Whether an earlier counterpart has <see cref="Counterparts.WaitingTag"/>.</param>
internal sealed class ImportedMaterial(MigrationKms source, MigrationKms target, JsonObject key, string? folder, bool isAwaited)
{
    public const string Symmetric = "SYMMETRIC_DEFAULT";
    public const string ExternalOrigin = "EXTERNAL";
    private const int MaxSize = 16 << 10;
    private readonly byte[] _challenge = Challenge.Create();

    public bool LacksFile => IsImported && !HasUsableFile;

    private bool HasUsableFile => folder is not null && new FileInfo(FilePath) is { Exists: true, Length: > 0 and <= MaxSize };

    private bool IsImported => key.Field("Origin") == ExternalOrigin;

    private string FileName => $"{Path.GetFileName(key.Field("KeyId"))}.bin";

    private string FilePath => Path.Combine(folder!, FileName);

    private bool IsSecretKey => SpecOf(key) == Symmetric || key.Field("KeyUsage") == "GENERATE_VERIFY_MAC";

    /// <summary>Returns KeySpec, or else its deprecated form CustomerMasterKeySpec, or else the default.</summary>
    public static string SpecOf(JsonObject key) => new[] { key.Field("KeySpec"), key.Field("CustomerMasterKeySpec"), Symmetric }.First(spec => spec.Length > 0);

    /// <summary>Returns why the file must not be imported, or null.</summary>
    /// <remarks>Call this before creating the copy, because a key never accepts other material later.</remarks>
    public async Task<MoveResult?> CheckAsync(JsonObject? copy, bool mayLoosen)
    {
        var willImport = IsImported && LacksMaterial(copy) && !LacksFile;
        if (!willImport)
        {
            return null;
        }

        if (copy is not null && !isAwaited && !mayLoosen)
        {
            return Loosening.Refuse($"the material of its copy {copy.Field("Arn")} may have been deleted on purpose", "imports it");
        }

        var canCompare = WhyIncomparable(copy: null) is null;
        if (!canCompare)
        {
            return null;
        }

        var answer = await GetFingerprintAsync(source, key);
        var material = File.ReadAllBytes(FilePath);
        using var clearedOnExit = new ClearedBytes(material);
        var isSame = MaterialCheck.MatchesAnswer(SpecOf(key), material, _challenge, answer); // null: can't be computed here
        return isSame == false ? MoveResult.Failed($"{FileName} is not the material of this key, and was not imported; correct the file") : null;
    }

    /// <param name="copy">The counterpart's metadata. Null in a dry run, if the counterpart does not exist.</param>
    public async Task<MoveResult> MoveAsync(JsonObject? copy, bool isDryRun)
    {
        var arnNote = copy is null ? "" : DescribeArn(copy);
        if (!IsImported)
        {
            var nextStep = key.Field("KeyUsage") switch
            {
                "ENCRYPT_DECRYPT" => "re-encrypt its data",
                "GENERATE_VERIFY_MAC" => "compute its MACs again",
                _ => "certify or distribute the new public key",
            };
            return new(MoveOutcome.Replaced, $"{arnNote}its material can't leave the KMS; {nextStep}");
        }

        var isMissing = LacksMaterial(copy);
        if (isMissing && LacksFile)
        {
            return MoveResult.Stays($"{arnNote}its material was imported; give --material a folder with {FileName}");
        }

        if (isAwaited && !isDryRun) // The copy has the tag that says that it waits for material.
        {
            await target.UntagAsync(copy!.Field("KeyId"), [Counterparts.WaitingTag]);
        }

        if (isMissing && !isDryRun)
        {
            await ImportAsync(copy!.Field("KeyId"));
        }

        var outcome = isMissing ? MoveOutcome.Moved : MoveOutcome.Present;
        if (WhyIncomparable(copy) is { } reason)
        {
            return new(outcome, $"{arnNote}not verified, because {reason}", NeedsOriginal: true);
        }

        if (isMissing && isDryRun)
        {
            return new(outcome, Detail: "");
        }

        if (await VerifyAsync(copy!, isDryRun))
        {
            return new(outcome, $"{arnNote}verified by {(IsSecretKey ? "a MAC" : "its public key")}");
        }

        var disabledNote = isDryRun ? "" : ", so it was disabled";
        return MoveResult.Failed($"{arnNote}the copy has other material{disabledNote}; schedule its deletion, correct {FileName}, and add --loosen");
    }

    private static bool LacksMaterial(JsonObject? copy) => copy is null || copy.Field("KeyState") == "PendingImport";

    private string DescribeArn(JsonObject copy) => copy.Field("Arn") == key.Field("Arn") ? "same ARN; " : $"now {copy.Field("Arn")}; ";

    private string? WhyIncomparable(JsonObject? copy) =>
        (SpecOf(key), key.Field("KeyState"), copy?.Field("KeyState")) switch
        {
            (Symmetric, _, _) => "each KMS has its own ciphertexts; re-encrypt its data",
            (_, not "Enabled", _) => "the key is not enabled; to verify it, enable the key and its copy for one run",
            (_, _, "Disabled") => "the copy is not enabled",
            _ => null,
        };

    private async Task ImportAsync(string copyId)
    {
        var material = File.ReadAllBytes(FilePath);
        using var clearedOnExit = new ClearedBytes(material);
        try
        {
            await target.ImportAsync(copyId, material, IsSecretKey, key.Pick("ValidTo"));
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            throw new RefusalException($"Cannot wrap {FilePath}: {error.Message}", "The file must contain only the key's bytes.", error);
        }
    }

    // Returns whether the material is the same. If not, a real run disables the copy, because it may already have the
    // original's aliases.
    private async Task<bool> VerifyAsync(JsonObject copy, bool isDryRun)
    {
        var expected = await GetFingerprintAsync(source, key);
        var actual = await GetFingerprintAsync(target, copy);
        var isSame = expected is not [] && expected.SequenceEqual(actual);
        if (!isSame && !isDryRun)
        {
            await target.CallAsync("DisableKey", copy.Field("KeyId"));
        }

        return isSame;
    }

    private Task<byte[]> GetFingerprintAsync(MigrationKms kms, JsonObject metadata) =>
        MaterialCheck.GetMacOrPublicKeyAsync(kms, metadata.Field("Arn"), SpecOf(key), _challenge);
}
