using Strongroom.Server.Migration.Pkcs11;
using static Strongroom.Server.Migration.Pkcs11.Ck.Attribute;

namespace Strongroom.Server.Migration.Tokens;

/// <summary>
/// Copies the objects of one token to another. It keeps no state between runs: an object counts as moved if the target has the same object under the same
/// names.
/// </summary>
internal sealed class TokenMigration(Pkcs11Token source, Pkcs11Token target, MigrationReport report, bool replaces)
{
    private readonly Lazy<TokenChannel> _channel = new(() => new TokenChannel(source, target));

    // Objects of the target that are known to be the copy of some object. Several objects can have the same names, or none.
    private readonly HashSet<ulong> _claimed = [];
    private readonly List<TokenObject> _privateKeysLeft = [];

    /// <param name="labels">Only objects with one of these labels are moved. Empty: all objects.</param>
    public void Run(string[] labels)
    {
        var handles = labels is [] ? source.Find(new ObjectAttributes().Allow(Token)) : labels.Distinct().SelectMany(WithLabel);

        // Secret and private keys come first, because public keys and certificates follow their private key.
        var objects = handles.Select(handle => TokenObject.Read(source, handle)).ToList();
        var namesakes = objects.ToLookup(item => (item.Attributes.Class, item.Name));
        foreach (var item in objects.OrderByDescending(item => item.Attributes.Class).ThenBy(item => item.Name, StringComparer.Ordinal))
        {
            var result = TryMove(item, hasOwnName: item.Name.Length > 0 && namesakes[(item.Attributes.Class, item.Name)].Count() == 1);
            report.Add(item.Kind, item.Name, result);
            if (item.Attributes.Class == Ck.Class.PrivateKey && result.Outcome is not (MoveOutcome.Moved or MoveOutcome.Present))
            {
                _privateKeysLeft.Add(item);
            }
        }
    }

    private List<ulong> WithLabel(string label) =>
        source.Find(new ObjectAttributes().Allow(Token).Set(Label, label)) is [_, ..] found
            ? found
            : throw new RefusalException($"{source.Label} has no object with the label {label}.", "--dry-run without --label lists all objects.");

    private MoveResult TryMove(TokenObject item, bool hasOwnName)
    {
        try
        {
            return Move(item, hasOwnName);
        }
        catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
        {
            return MoveResult.Failed(refused.Message);
        }
    }

    private MoveResult Move(TokenObject item, bool hasOwnName)
    {
        if (!item.HasKnownType)
        {
            return MoveResult.Stays("this type is not supported");
        }

        // Next to a new key with the same id, the old public key or certificate would mislead applications.
        if (_privateKeysLeft.Exists(item.BelongsTo))
        {
            return MoveResult.Stays("its private key was not moved");
        }

        var namesakes = target.Find(item.Names).Where(handle => !_claimed.Contains(handle)).ToList();
        foreach (var handle in namesakes)
        {
            var comparison = new ObjectComparison(item, TokenObject.Read(target, handle), _channel).Run();
            if (comparison is not { IsSame: false })
            {
                _claimed.Add(handle);
                return new(MoveOutcome.Present, Describe(item, comparison?.By));
            }
        }

        if (item.HasTemplate)
        {
            return MoveResult.Stays("it has a wrap, unwrap or derive template, which the copy would lose");
        }

        byte[] wrapped = [];
        if (item.IsSecret && Wrap(item, out wrapped) is { } obstacle)
        {
            return Replace(item, obstacle, namesakes);
        }

        return hasOwnName && namesakes is not [] ? MoveResult.Failed($"{target.Label} has another object with this label and id; rename one of them")
            : report.IsDryRun ? new(MoveOutcome.Moved, "")
            : Verify(item, item.IsSecret ? _channel.Value.Unwrap(item, wrapped) : target.Create(item.Template()));
    }

    /// <summary>Returns why the key can't leave its token, or null.</summary>
    private string? Wrap(TokenObject key, out byte[] wrapped)
    {
        wrapped = [];
        if (!key.Attributes.Is(Extractable) || key.Attributes.Is(WrapWithTrusted))
        {
            return key.Attributes.Is(Extractable) ? "only a trusted key may wrap it" : "it is not extractable";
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

    private MoveResult Replace(TokenObject key, string obstacle, List<ulong> namesakes)
    {
        var duties = KeyReplacement.Duties(key.Attributes);
        if (namesakes is [var earlier, ..])
        {
            _claimed.Add(earlier);
            return new(MoveOutcome.Replaced, $"{obstacle}, and another key has its names; {duties}");
        }

        if (!replaces || !KeyReplacement.IsPossible(key.Attributes))
        {
            return MoveResult.Stays(KeyReplacement.IsPossible(key.Attributes) ? $"{obstacle}; --replace generates a new key with its names" : obstacle);
        }

        if (!report.IsDryRun)
        {
            KeyReplacement.Generate(key, target);
            _claimed.UnionWith(target.Find(key.Names));
        }

        return new(MoveOutcome.Replaced, $"{obstacle}; {duties}");
    }

    private MoveResult Verify(TokenObject item, ulong copy)
    {
        var comparison = new ObjectComparison(item, TokenObject.Read(target, copy), _channel).Run();
        if (comparison is { IsSame: false })
        {
            target.Destroy(copy);
            return MoveResult.Failed($"{comparison.Value.By} showed that the copy differs, so the copy was deleted");
        }

        _claimed.Add(copy);
        return new(MoveOutcome.Moved, Describe(item, comparison?.By));
    }

    private static string Describe(TokenObject item, string? verifiedBy) =>
        (verifiedBy is null ? "not verified, because the key allows no suitable operation" : $"verified by {verifiedBy}")
        + (item.Attributes.Is(Trusted) ? "; an admin must mark the copy as trusted" : "");
}
