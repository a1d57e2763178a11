using System.Text;
using Strongroom.HsmHost.RootsOfTrust.Shares;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>A set of shares with their texts.</summary>
internal sealed class TestShares
{
    public TestShares(int threshold, params string[] holders)
    {
        (Set, var shares) = ShareSet.Generate(holders, threshold);
        Lines = [.. shares.Select(TextOf)];
        Array.ForEach(shares, share => share.Dispose());
    }

    public ShareSet Set { get; }

    /// <summary>The text of each share, with a line feed.</summary>
    public string[] Lines { get; }

    /// <summary>The last shares of the set, as many as its threshold.</summary>
    public string Enough => string.Concat(Lines[^Set.Threshold..]);

    public static string TextOf(Share share)
    {
        using var text = share.ToText();
        return Encoding.ASCII.GetString(text.Span);
    }

    /// <summary>Writes share-set.json into a folder under a name of its own, and returns the path.</summary>
    public string WriteTo(TestFolder folder)
    {
        File.WriteAllText(folder.File(Set.Id), Set.ToJson());
        return folder.File(Set.Id);
    }
}
