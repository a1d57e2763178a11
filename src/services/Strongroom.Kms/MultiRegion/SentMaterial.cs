namespace Strongroom.Kms.MultiRegion;

/// <summary>Combines the key material in a parcel with the material that the key already has here.</summary>
internal static class SentMaterial
{
    /// <summary>
    /// Merges both lists, with the parcel's newest material last. The sender may have lost material, because it was
    /// restored from an older backup and has rotated again. That material stays here, so that it still decrypts.
    /// </summary>
    /// <param name="known">The material here, oldest first. Not empty.</param>
    /// <param name="sent">The material in the parcel, oldest first.</param>
    /// <returns>Null if the parcel is older than the key here, or belongs to another key.</returns>
    public static Material[]? Join(Material[] known, Material[] sent)
    {
        var isOtherKey = sent.Length == 0 || sent[0].Id != known[0].Id;
        bool IsParcelOlder() => sent[^1].Id != known[^1].Id && Has(known, sent[^1]);
        if (isOtherKey || IsParcelOlder())
        {
            return null;
        }

        var commonCount = known.Zip(sent).TakeWhile(pair => pair.First.Id == pair.Second.Id).Count();
        var lostBySender = known[commonCount..].Where(material => !Has(sent, material));
        return [.. sent[..commonCount], .. lostBySender, .. sent[commonCount..]];
    }

    private static bool Has(Material[] materials, Material wanted) => Array.Exists(materials, other => other.Id == wanted.Id);
}
