using Strongroom.Aws.Clients;
using Strongroom.Files;
using Strongroom.Migration.KmsKeys;

namespace Strongroom.Migration.LocalKms;

/// <summary>Creates the keys and aliases of a seed file of local-kms.</summary>
internal sealed class SeedMigration(MigrationKms kms, MigrationReport report, bool loosens)
{
    private readonly SeedCopies _copies = new(kms, report, loosens);

    /// <exception cref="FormatException">The file has no keys, or has unknown members.</exception>
    public async Task RunAsync(JsonObject seed)
    {
        UnreadMembers.Refuse(seed);
        var entries = SeedEntry.ReadAll(seed);
        if (entries is [])
        {
            throw new FormatException("it has no keys");
        }

        HashSet<string> usableIds = [];
        foreach (var entry in report.Track(entries))
        {
            var result = await CatchFailureAsync(() => MoveKeyAsync(entry));
            if (result.Outcome is MoveOutcome.Moved or MoveOutcome.Present)
            {
                usableIds.Add(entry.Id);
                result = result with { Detail = AppendCaveats(result.Detail, entry) };
            }

            report.Add("key", entry.Id, result);
            if (entry.Material["BackingKeys"] is JsonArray { Count: > 1 } versions)
            {
                report.Add("older backing keys", entry.Id, MoveResult.Stays($"only the last of {versions.Count} is imported"));
            }
        }

        var existingAliases = await kms.ListAliasesAsync();
        foreach (var alias in report.Track((seed["Aliases"] as JsonArray ?? []).OfType<JsonObject>(), "Aliases"))
        {
            var name = SeedEntry.AliasNameOf(alias);
            var id = alias.TargetKeyId();
            var result = usableIds.Contains(id)
                ? await CatchFailureAsync(() => MoveAliasAsync(name, id, existingAliases[name].FirstOrDefault()))
                : MoveResult.Stays("its key was not moved");
            report.Add("alias", name, result);
        }
    }

    private static async Task<MoveResult> CatchFailureAsync(Func<Task<MoveResult>> move)
    {
        try
        {
            return await move();
        }
        catch (Exception refused) when (refused is KmsClientException or FormatException or CryptographicException)
        {
            return MoveResult.Failed(refused.Message);
        }
    }

    private string AppendCaveats(string detail, SeedEntry entry)
    {
        if (!SeedCopies.KeepsId(entry.Id))
        {
            var change = $"its id is not a UUID in lower case, so programs must use an alias or the new id {_copies.FindIdInKms(entry.Id)}".TrimEnd();
            detail = detail is "" ? change : $"{detail}; {change}";
        }

        return entry.Entry["NextKeyRotation"] is null ? detail : $"{detail}; imported keys do not rotate automatically";
    }

    private async Task<MoveResult> MoveAliasAsync(string name, string id, string? currentKeyId)
    {
        if (currentKeyId is not null)
        {
            return currentKeyId == _copies.FindIdInKms(id)
                ? new(MoveOutcome.Present, Detail: "")
                : MoveResult.Failed($"the KMS has this alias for the key {currentKeyId}");
        }

        if (!report.IsDryRun)
        {
            await kms.CallAsync("CreateAlias", new JsonObject { ["AliasName"] = name, ["TargetKeyId"] = _copies.FindIdInKms(id) });
        }

        return new(MoveOutcome.Moved, Detail: "");
    }

    private async Task<MoveResult> MoveKeyAsync(SeedEntry entry)
    {
        if (LocalKey.Read(entry) is not { } key)
        {
            return MoveResult.Stays("the file has no material for it");
        }

        using var clearedOnExit = new ClearedBytes(key.Material);
        if (entry.Id is "")
        {
            throw new FormatException("it has no KeyId");
        }

        var copy = await _copies.FindAsync(entry.Id);
        var wantedKind = (key.Spec, key.Usage, ImportedMaterial.ExternalOrigin);
        if (copy is not null && (copy.Field("KeySpec"), copy.Field("KeyUsage"), copy.Field("Origin")) != wantedKind)
        {
            return MoveResult.Failed("the KMS has another kind of key with this id");
        }

        var lacksMaterial = copy is null || copy.Field("KeyState") == "PendingImport";
        if (copy is not null && lacksMaterial && !loosens)
        {
            return Loosening.Refuse("the KMS has this key, but its material may have been deleted on purpose", "imports it");
        }

        var outcome = lacksMaterial ? MoveOutcome.Moved : MoveOutcome.Present;
        MoveResult? symmetricResult =
            key.Spec == ImportedMaterial.Symmetric ? new(outcome, "each KMS has its own ciphertexts; re-encrypt its data", NeedsOriginal: true) : null;
        if (report.IsDryRun)
        {
            return symmetricResult ?? new(outcome, lacksMaterial ? "" : "not verified in a dry run", NeedsOriginal: !lacksMaterial);
        }

        var id = copy?.Field("KeyId") ?? await _copies.CreateAsync(entry, key);

        // If a key can't be compared, import it again as a check. A KMS accepts that only for the same material.
        var isComparable = key.PublicKey is not null || key.Spec is "HMAC_256" or "HMAC_384" or "HMAC_512";
        if (lacksMaterial || !isComparable)
        {
            var expiryToKeep = lacksMaterial ? [] : copy!.Pick("ValidTo");
            await kms.ImportAsync(id, key.Material, key.IsSecretKey, expiryToKeep);
        }

        if (!isComparable)
        {
            return symmetricResult ?? new(outcome, Detail: "");
        }

        return await HasSameMaterialAsync(id, key)
            ? new(outcome, $"verified by {(key.PublicKey is null ? "a MAC" : "its public key")}")
            : MoveResult.Failed("the KMS has other material under this id");
    }

    private async Task<bool> HasSameMaterialAsync(string id, LocalKey key)
    {
        var message = Challenge.Create();
        var answer = await MaterialCheck.GetMacOrPublicKeyAsync(kms, id, key.Spec, message);
        return MaterialCheck.MatchesAnswer(key.Spec, key.Material, message, answer) == true;
    }
}
