namespace Strongroom.Kms.MultiRegion;

/// <summary>Combines the key material in a parcel with the material that the key already has here.</summary>
internal static class SentMaterial
{
    /// <summary>
    /// Returns all material of both. The newest material is that of the parcel. The key can have material here that the sending
    /// deployment has lost, because that deployment was restored from an older backup and has rotated the key again. Data that was
    /// encrypted with the lost material can still be decrypted here.
    /// </summary>
    /// <param name="known">The material here, oldest first. Not empty.</param>
    /// <param name="sent">The material in the parcel, oldest first.</param>
    /// <returns>Null if the parcel is older than the key here, or belongs to another key.</returns>
    public static Material[]? Join(Material[] known, Material[] sent)
    {
        if (sent.Length == 0 || sent[0].Id != known[0].Id || (sent[^1].Id != known[^1].Id && Has(known, sent[^1])))
        {
            return null;
        }

        var common = known.Zip(sent).TakeWhile(pair => pair.First.Id == pair.Second.Id).Count();
        return [.. sent[..common], .. known[common..].Where(material => !Has(sent, material)), .. sent[common..]];
    }

    private static bool Has(Material[] materials, Material wanted) => Array.Exists(materials, other => other.Id == wanted.Id);
}
