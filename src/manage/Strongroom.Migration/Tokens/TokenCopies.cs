using static Strongroom.Migration.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Decides which object of the target belongs to which object of the source. Several objects can have the same names, or none.</summary>
internal sealed class TokenCopies(Pkcs11Token target, Lazy<TokenChannel> channel)
{
    private readonly HashSet<ulong> _claimed = [];

    // By the handle of the original.
    private readonly Dictionary<ulong, (TokenObject Copy, string By)> _verified = [];
    private readonly Dictionary<ulong, List<TokenObject>> _incomparable = [];

    /// <summary>Looks for a verified copy. Must run for all objects first, so that no guess takes the copy of another object.</summary>
    public void Compare(TokenObject item)
    {
        _incomparable[item.Handle] = [];
        foreach (var other in Namesakes(item).Select(handle => TokenObject.Read(target, handle)))
        {
            var comparison = new ObjectComparison(item, other, channel).Run();
            if (comparison is (true, var by))
            {
                _verified[item.Handle] = (other, by);
                Claim(other.Handle);
                return;
            }

            // A copy has the uses of its original, and was not generated in its token.
            if (comparison is null && item.UsesMissingIn(other) is [] && other.UsesMissingIn(item) is [] && !IsGenerated(other.Handle))
            {
                _incomparable[item.Handle].Add(other);
            }
        }
    }

    /// <summary>Returns the copy, and how it was verified. That is null for a key that only looks like a copy.</summary>
    public (TokenObject Copy, string? By)? TakeCopy(TokenObject item) =>
        _verified.TryGetValue(item.Handle, out var verified) ? verified
        : _incomparable[item.Handle].Find(other => Claim(other.Handle)) is { } assumed ? (assumed, null)
        : null;

    /// <summary>Whether the target has generated a key with the names and the type of this key, as an earlier run with --replace does.</summary>
    public bool TakeReplacement(TokenObject key) =>
        Namesakes(key).Exists(handle => IsGenerated(handle) && target.Read(handle, KeyType).KeyType == key.Attributes.KeyType && Claim(handle));

    /// <summary>Returns the objects of the target that have these names and belong to no object yet.</summary>
    public List<ulong> Namesakes(TokenObject item) => target.Find(item.Names).FindAll(handle => !_claimed.Contains(handle));

    /// <summary>Returns false if the object already belongs to another one.</summary>
    public bool Claim(ulong handle) => _claimed.Add(handle);

    private bool IsGenerated(ulong handle) => target.Read(handle, Local).Is(Local);
}
