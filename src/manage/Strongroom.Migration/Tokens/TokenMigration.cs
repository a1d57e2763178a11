using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>
/// Copies the objects of one token to another. It keeps no state between runs: an object counts as moved if the target has the same object under the same
/// names.
/// </summary>
internal sealed class TokenMigration(Pkcs11Token source, Pkcs11Token target, MigrationReport report, bool replaces, bool isOut)
{
    private const string PrivateKeyNotMoved = "its private key was not moved";
    private readonly Lazy<TokenChannel> _channel = new(() => new TokenChannel(source, target));
    private readonly KeyPairs _pairs = new();

    private TokenCopies Copies => field ??= new(target, new TargetObjects(target, hasIndex: !isOut), _channel);

    /// <param name="labels">Only objects with one of these labels are moved. Empty: all objects.</param>
    public void Run(string[] labels)
    {
        var handles = labels is [] ? source.Find(new ObjectAttributes().SetTrue(Token)) : labels.Distinct().SelectMany(FindByLabel);
        var objects = report.Track(handles, "Reading").Select(handle => TokenObject.Read(source, handle)).ToList();
        var namesakes = objects.ToLookup(item => (item.Attributes.Class, item.Name));
        var searchFailures = report
            .Track(objects, "Finding earlier copies")
            .ToDictionary(item => item.Handle, item => CatchFailure(() => FindEarlierCopy(item)));

        // Secret and private keys have the highest class numbers. Public keys and certificates must come after them.
        var byClass = objects.OrderByDescending(item => item.Attributes.Class);
        foreach (var item in report.Track(byClass.ThenBy(item => item.Name, StringComparer.Ordinal)))
        {
            var hasUniqueName = item.Name.Length > 0 && namesakes[(item.Attributes.Class, item.Name)].Count() == 1;
            TokenObject? copy = null; // set by Move
            var result = searchFailures[item.Handle] ?? CatchFailure(() => Move(item, hasUniqueName, out copy))!.Value;
            report.Add(item.Kind, item.Name, result);
            if (item.Attributes.Class == Ck.Class.PrivateKey)
            {
                var obstacle = result.Outcome switch
                {
                    MoveOutcome.Moved => null,
                    MoveOutcome.Present when copy is not null => null,
                    MoveOutcome.Present => $"the private key in {target.Label} is not verified; delete it there to copy both again",
                    _ => PrivateKeyNotMoved,
                };
                _pairs.Add(item.Attributes, copy?.Attributes, obstacle);
            }
        }
    }

    private TokenObject WithId(TokenObject item) => isOut ? item : MissingIds.Fill(item);

    private List<ulong> FindByLabel(string label) =>
        source.Find(new ObjectAttributes().SetTrue(Token).Set(Label, label)) is [_, ..] handles
            ? handles
            : throw new RefusalException($"{source.Label} has no object with the label {label}.", "--dry-run without --label lists all objects.");

    private static MoveResult? CatchFailure(Func<MoveResult?> step)
    {
        try
        {
            return step();
        }
        catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
        {
            return MoveResult.Failed(refused.Message);
        }
    }

    /// <summary>Looks for an earlier copy of the object. Returns why the object must stay, or null.</summary>
    private MoveResult? FindEarlierCopy(TokenObject item)
    {
        if (!item.HasKnownType)
        {
            return MoveResult.Stays("this type is not supported");
        }

        Copies.FindVerifiedCopy(item);
        return null;
    }

    /// <param name="copy">The copy, if it was verified or this run has created it.</param>
    private MoveResult Move(TokenObject item, bool hasUniqueName, out TokenObject? copy)
    {
        copy = null;

        // A public key or certificate stays with its private key. Beside a new key, it would mislead applications.
        var pairObstacle = _pairs.FindObstacle(item.Attributes);
        if (pairObstacle != PrivateKeyNotMoved && Copies.TakeCopy(item) is { } match)
        {
            copy = match.By is null ? null : match.Copy;
            return Describe(MoveOutcome.Present, item, match.Copy, match.By);
        }

        var unsupportedReason = isOut ? null : KeyLimits.FindObstacle(item.Attributes);
        if (!item.IsSecret && (pairObstacle ?? unsupportedReason) is { } reason)
        {
            return MoveResult.Stays(reason);
        }

        if (item.HasTemplate)
        {
            return MoveResult.Stays("it has a wrap, unwrap or derive template, which the copy would lose");
        }

        byte[] wrapped = [];
        var obstacle = item.IsSecret ? unsupportedReason ?? WrapOrFindObstacle(item, out wrapped) : null;
        if (obstacle is not null && Copies.TakeReplacement(item))
        {
            return new(
                MoveOutcome.Replaced,
                $"{obstacle}, and {target.Label} has generated another key with its names; {KeyReplacement.DescribeNextSteps(item.Attributes)}"
            );
        }

        if (hasUniqueName && Copies.ListUnclaimedNamesakes(item) is not [])
        {
            return MoveResult.Failed($"{target.Label} has another object with this label and id; rename one of them");
        }

        if (obstacle is not null)
        {
            return Replace(item, obstacle);
        }

        // A dry run tests Copy with session objects. Some tokens allow those only for keys.
        return report.IsDryRun && !item.IsKey ? new(MoveOutcome.Moved, Detail: "") : Copy(item, wrapped, out copy);
    }

    /// <summary>Returns why the key can't leave its token, or null.</summary>
    private string? WrapOrFindObstacle(TokenObject key, out byte[] wrapped)
    {
        wrapped = [];
        if (!key.Attributes.IsTrue(Extractable))
        {
            return "it is not extractable";
        }

        if (key.Attributes.IsTrue(WrapWithTrusted))
        {
            return "only a trusted key may wrap it";
        }

        try
        {
            wrapped = _channel.Value.Wrap(key);
            return null;
        }
        catch (Pkcs11Exception refused) when (refused.Result is Ck.Result.CKR_KEY_NOT_WRAPPABLE or Ck.Result.CKR_KEY_UNEXTRACTABLE)
        {
            return refused.Message;
        }
    }

    private MoveResult Replace(TokenObject key, string obstacle)
    {
        if (!KeyReplacement.IsPossible(key.Attributes))
        {
            return MoveResult.Stays(obstacle);
        }

        if (!replaces)
        {
            return MoveResult.Stays($"{obstacle}; --replace generates a new key with its names");
        }

        if (!report.IsDryRun)
        {
            Copies.TryClaim(KeyReplacement.Generate(WithId(key), target));
        }

        return new(MoveOutcome.Replaced, $"{obstacle}; {KeyReplacement.DescribeNextSteps(key.Attributes)}");
    }

    private MoveResult Copy(TokenObject item, byte[] wrapped, out TokenObject? copy)
    {
        copy = null;
        var template = report.IsDryRun ? item.TemplateForDryRun() : WithId(item).TemplateForCopy();
        ulong handle;
        try
        {
            handle = item.IsSecret ? _channel.Value.Unwrap(item, wrapped, template) : target.Create(template);
        }
        catch (Pkcs11Exception refused)
            when (refused.Result is Ck.Result.CKR_WRAPPED_KEY_INVALID or Ck.Result.CKR_KEY_SIZE_RANGE or Ck.Result.CKR_CURVE_NOT_SUPPORTED)
        {
            // Wrapping has already worked for a test key, so the target refuses this particular key.
            return MoveResult.Stays($"{target.Label} does not accept its size, parameters or encoding ({refused.Result})");
        }

        if (report.IsDryRun)
        {
            target.Destroy(handle);
            return new(MoveOutcome.Moved, Detail: "");
        }

        copy = TokenObject.Read(target, handle);
        var comparison = new ObjectComparison(item, copy, _channel).Run();
        if (comparison is { IsSame: false })
        {
            target.Destroy(handle);
            copy = null;
            return MoveResult.Failed($"{comparison.Value.By} showed that the copy differs, so the copy was deleted");
        }

        if (!isOut)
        {
            MissingIds.ReplaceProvisional(copy);
        }

        Copies.TryClaim(handle);
        return Describe(MoveOutcome.Moved, item, copy, comparison?.By);
    }

    private static MoveResult Describe(MoveOutcome outcome, TokenObject item, TokenObject copy, string? verifiedBy)
    {
        var lostUses = item.UsesMissingIn(copy);
        var becameSensitive = copy.Attributes.IsTrue(Sensitive) && !item.Attributes.IsTrue(Sensitive);
        var detail =
            (verifiedBy is null ? "not verified, because the key allows no suitable operation" : $"verified by {verifiedBy}")
            + (lostUses is [] ? "" : $"; the copy does not allow: {string.Join(", ", lostUses)}")
            + (becameSensitive ? "; the copy is sensitive, so programs can't read its value" : "")
            + (item.Attributes.IsTrue(Trusted) ? "; an admin must mark the copy as trusted" : "");
        return new(outcome, detail, NeedsOriginal: verifiedBy is null || lostUses is not []);
    }
}
