namespace Strongroom.HsmHost.RootsOfTrust.Shares;

/// <summary>Collects the shares of one set until there are enough. Not thread-safe.</summary>
internal sealed class GivenShares(ShareSet set) : IDisposable
{
    private readonly List<Share> _shares = [];

    public int Count => _shares.Count;

    public bool AreEnough => Count >= set.Threshold;

    public string[] Holders => [.. _shares.Select(share => set.Holders[share.Number - 1].Name)];

    /// <summary>Checks a share's text and keeps the share. A share that is given again counts once.</summary>
    /// <exception cref="ShareException">The text is not a share of the set.</exception>
    public ShareHolder Add(ReadOnlySpan<byte> text)
    {
        using var share = Share.Parse(text);
        var holder = set.RequireHolder(share);
        if (_shares.TrueForAll(given => given.Number != share.Number))
        {
            _shares.Add(new Share(share.Set, share.Number, SecretBuffer.CopyOf(share.Value.Span)));
        }

        return holder;
    }

    /// <summary>Returns the set's private key. The caller must dispose it.</summary>
    public SecretBuffer Combine() => Shamir.Combine(_shares);

    public void Dispose()
    {
        _shares.ForEach(share => share.Dispose());
        _shares.Clear();
    }
}
