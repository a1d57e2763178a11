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

    /// <summary>Claims a candidate that a test proves equal. Also notes likely copies that allow no test.</summary>
    /// <remarks>Call this for all objects before TakeCopy, which could otherwise claim another object's copy.</remarks>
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

            // A likely copy has the same uses as the item, and was imported rather than generated.
            var isIncomparable = comparison is null;
            if (isIncomparable && item.UsesMissingIn(candidate) is [] && candidate.UsesMissingIn(item) is [] && !IsGenerated(candidate.Handle))
            {
                _incomparable[item.Handle].Add(candidate);
            }
        }
    }

    /// <summary>Returns the item's verified copy, or else claims a likely copy. Null if there is neither.</summary>
    /// <remarks>By names the test that has verified the copy. It is null for a likely copy.</remarks>
    public (TokenObject Copy, string? By)? TakeCopy(TokenObject item)
    {
        if (_verified.TryGetValue(item.Handle, out var verified))
        {
            return verified;
        }

        var assumed = _incomparable[item.Handle].Find(other => TryClaim(other.Handle));
        return assumed is null ? null : (assumed, null);
    }

    /// <summary>Claims the key that --replace has generated for this key. False if there is none.</summary>
    public bool TakeReplacement(TokenObject key) =>
        ListUnclaimedNamesakes(key).Exists(other => other.Attributes.KeyType == key.Attributes.KeyType && IsGenerated(other.Handle) && TryClaim(other.Handle));

    /// <summary>Returns the target's objects with the item's label and id that no original has claimed yet.</summary>
    public List<TokenObject> ListUnclaimedNamesakes(TokenObject item) => objects.FindWithSameNames(item).FindAll(other => !_claimed.Contains(other.Handle));

    /// <summary>Marks an object of the target as the copy of an original. False if it is already marked.</summary>
    public bool TryClaim(ulong handle) => _claimed.Add(handle);

    private bool IsGenerated(ulong handle) => target.Read(handle, Local).IsTrue(Local);

    // Returns the target's objects that may be copies of the item. Thousands can have the same label and id.
    // A sample (a value that is equal for equal keys) rules out most of them without further calls to the tokens.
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
        var byResult = index.GetValueOrDefault(itemSample.Method);
        var withSameResult = itemSample.Results.SelectMany(result => byResult?[result] ?? []);
        var otherMethods = index.Where(entry => entry.Key != itemSample.Method);
        var withOtherMethod = otherMethods.SelectMany(entry => entry.Value).SelectMany(sameResult => sameResult);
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
