using Strongroom.Store.Commits;

namespace Strongroom.Kms.BackgroundWork;

/// <summary>Deletes all keys at once, with their aliases and grants. Only development mode has it.</summary>
internal sealed class KeyReset(RecordStore records, LastUses uses)
{
    /// <returns>False if the KMS has custom key stores or KMIP clients. Then nothing is deleted.</returns>
    public async Task<bool> TryDeleteAllAsync(CancellationToken cancel)
    {
        var state = records.State;
        if (state.Stores.Any() || state.Kmip.Clients.Count > 0)
        {
            return false;
        }

        uses.DiscardUnwritten();
        KeyName[] keys = [.. state.Keys.Select(key => key.Record.Name)];
        string[] paths =
        [
            .. state.AliasPaths,
            .. keys.SelectMany(key => state.GrantsOf(key).ById.Values).Select(grant => grant.Path),
            .. keys.Where(key => state.LastUseOf(key) is not null).Select(LastUse.PathOf),
            .. keys.Select(key => key.Path),
        ];
        foreach (var batch in paths.Chunk(Committer.ChangesPerProposal))
        {
            void DeleteExisting(ChangeSet set) => Array.ForEach(Array.FindAll(batch, set.Has), set.Delete);
            await records.ChangeAsync(DeleteExisting, cancel);
        }

        return true;
    }
}
