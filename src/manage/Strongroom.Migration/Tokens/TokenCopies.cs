using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Decides which object of the target belongs to which object of the source. Several objects can have the same names, or none.</summary>
internal sealed class TokenCopies(Pkcs11Token target, TargetObjects objects, Lazy<TokenChannel> channel)
{
    private readonly HashSet<ulong> _claimed = [];
    private readonly byte[] _challenge = Challenge.Create();

    // For each group of the target's objects with the same names: its members by the method and the result of their samples.
    private readonly Dictionary<List<TokenObject>, Dictionary<string, ILookup<string?, TokenObject>>> _indexes = [];

    // By the handle of the original.
    private readonly Dictionary<ulong, (TokenObject Copy, string By)> _verified = [];
    private readonly Dictionary<ulong, List<TokenObject>> _incomparable = [];

    /// <summary>Looks for a verified copy. Must run for all objects first, so that no guess takes the copy of another object.</summary>
    public void FindVerifiedCopy(TokenObject item)
    {
        _incomparable[item.Handle] = [];
        foreach (var candidate in ListCandidates(item))
        {
            var comparison = new ObjectComparison(item, candidate, channel).Run();
            if (comparison is { IsSame: true } proof)
            {
                _verified[item.Handle] = (candidate, proof.By);
                TryClaim(candidate.Handle);
                return;
            }

            // A copy has the uses of its original, and was not generated in its token.
            var isIncomparable = comparison is null;
            if (isIncomparable && item.UsesMissingIn(candidate) is [] && candidate.UsesMissingIn(item) is [] && !IsGenerated(candidate.Handle))
            {
                _incomparable[item.Handle].Add(candidate);
            }
        }
    }

    /// <summary>Returns the verified copy and its test, or else claims a likely copy (By is null). Null if none exists.</summary>
    public (TokenObject Copy, string? By)? TakeCopy(TokenObject item)
    {
        if (_verified.TryGetValue(item.Handle, out var verified))
        {
            return verified;
        }

        var assumed = _incomparable[item.Handle].Find(other => TryClaim(other.Handle));
        return assumed is null ? null : (assumed, null);
    }

    /// <summary>Claims a generated key with the same names and type, as --replace leaves it. False if none.</summary>
    public bool TakeReplacement(TokenObject key) =>
        ListUnclaimedNamesakes(key).Exists(other => other.Attributes.KeyType == key.Attributes.KeyType && IsGenerated(other.Handle) && TryClaim(other.Handle));

    /// <summary>Returns the objects of the target that have these names and belong to no object yet.</summary>
    public List<TokenObject> ListUnclaimedNamesakes(TokenObject item) => objects.FindWithSameNames(item).FindAll(other => !_claimed.Contains(other.Handle));

    /// <summary>Returns false if the object already belongs to another one.</summary>
    public bool TryClaim(ulong handle) => _claimed.Add(handle);

    private bool IsGenerated(ulong handle) => target.Read(handle, Local).IsTrue(Local);

    // Thousands of objects can have the same names. One sample of each rules out most pairs without further calls of the tokens.
    private IEnumerable<TokenObject> ListCandidates(TokenObject item)
    {
        var namesakes = objects.FindWithSameNames(item);
        var itemSample = namesakes.Count < 2 ? null : ObjectSample.Of(item, _challenge);
        if (itemSample is null or { Method: ObjectSample.NoMethod })
        {
            return ListUnclaimedNamesakes(item);
        }

        if (!_indexes.TryGetValue(namesakes, out var index))
        {
            index = IndexBySample(namesakes);
            _indexes[namesakes] = index;
        }

        // Samples of different methods can't be compared, so those objects remain candidates.
        var withSameResult = itemSample.Results.SelectMany(result => index.GetValueOrDefault(itemSample.Method)?[result] ?? []);
        var withOtherMethod = index.Where(group => group.Key != itemSample.Method).SelectMany(group => group.Value).SelectMany(rows => rows);
        return withSameResult.Concat(withOtherMethod).Distinct().Where(other => !_claimed.Contains(other.Handle));
    }

    private Dictionary<string, ILookup<string?, TokenObject>> IndexBySample(List<TokenObject> namesakes)
    {
        var samples =
            from other in namesakes
            let sample = ObjectSample.Of(other, _challenge)
            from result in sample.Results.DefaultIfEmpty()
            select (sample.Method, Result: result, Item: other);
        var byMethod = samples.GroupBy(row => row.Method);
        return byMethod.ToDictionary(rows => rows.Key, rows => rows.ToLookup(row => (string?)row.Result, row => row.Item));
    }
}
