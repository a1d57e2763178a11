namespace Strongroom.Store.Anchors;

/// <summary>
/// Some records can't be opened, because their bytes were changed. Everything else could be served without them. But the head's sum then can't verify the other
/// records: an attacker who damaged one record may have restored older versions of others. So admins must decide.
/// </summary>
public sealed class DamagedRecordsException(Acceptance acceptable) : UnacceptedStoreException(Describe(acceptable.DamagedPaths), acceptable)
{
    private static string Describe(IReadOnlyList<string> paths)
    {
        var damage = paths is [var path] ? $"The record '{path}' is damaged" : $"{paths.Count} records are damaged: '{string.Join("', '", paths)}'";
        var pronoun = paths.Count == 1 ? "it" : "them";
        return $"{damage}. Admins can decide to go on without {pronoun}. It can't be checked then whether all other records are the newest ones.";
    }
}
