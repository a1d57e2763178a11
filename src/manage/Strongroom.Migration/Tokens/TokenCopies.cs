using static Strongroom.Devices.Pkcs11.Ck.Attribute;

namespace Strongroom.Migration.Tokens;

/// <summary>Decides which object of the target belongs to which object of the source. Several objects can have the same names, or none.</summary>
internal sealed class TokenCopies(Pkcs11Token target, TargetObjects objects, Lazy<TokenChannel> channel)
{
    private readonly HashSet<ulong> _claimed = [];
    private readonly byte[] _challenge = Challenge.Create();

    // By the handle in the target.
    private readonly Dictionary<ulong, Sample?> _samples = [];

    // By the handle of the original.
    private readonly Dictionary<ulong, (TokenObject Copy, string By)> _verified = [];
    private readonly Dictionary<ulong, List<TokenObject>> _incomparable = [];

    /// <summary>Looks for a verified copy. Must run for all objects first, so that no guess takes the copy of another object.</summary>
    public void Compare(TokenObject item)
    {
        _incomparable[item.Handle] = [];
        foreach (var other in Candidates(item))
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
        Namesakes(key).Exists(other => other.Attributes.KeyType == key.Attributes.KeyType && IsGenerated(other.Handle) && Claim(other.Handle));

    /// <summary>Returns the objects of the target that have these names and belong to no object yet.</summary>
    public List<TokenObject> Namesakes(TokenObject item) => objects.NamedLike(item).FindAll(other => !_claimed.Contains(other.Handle));

    /// <summary>Returns false if the object already belongs to another one.</summary>
    public bool Claim(ulong handle) => _claimed.Add(handle);

    private bool IsGenerated(ulong handle) => target.Read(handle, Local).Is(Local);

    // Thousands of secret keys can have the same names. One result of each key rules out most pairs without further calls of the tokens.
    private IEnumerable<TokenObject> Candidates(TokenObject item)
    {
        var all = Namesakes(item);
        var own = all.Count > 1 ? SampleOf(item) : null;
        return own is null
            ? all
            : all.Where(other =>
            {
                var sample = _samples.TryGetValue(other.Handle, out var known) ? known : _samples[other.Handle] = SampleOf(other);
                return sample?.Mechanism != own.Mechanism || sample == own;
            });
    }

    private Sample? SampleOf(TokenObject key)
    {
        var (mechanism, use) = key.Attributes.KeyType == Ck.KeyType.Aes ? (Ck.Mechanism.AesEcb, Encrypt) : (Ck.Mechanism.Sha256Hmac, Sign);
        Func<Pkcs11Mechanism, ulong, byte[], byte[]> operation = use == Encrypt ? key.Owner.Encrypt : key.Owner.Sign;
        try
        {
            return key.Attributes.Class == Ck.Class.SecretKey && key.Attributes.Is(use)
                ? new(mechanism, Convert.ToHexString(operation(mechanism, key.Handle, _challenge)))
                : null;
        }
        catch (Pkcs11Exception refused) when (!refused.IsTokenLost)
        {
            return null;
        }
    }

    private sealed record Sample(Ck.Mechanism Mechanism, string Result);
}
