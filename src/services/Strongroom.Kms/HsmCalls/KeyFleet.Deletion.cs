using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

// Deleting keys, and ending the epochs in which deleted keys were sealed.
internal sealed partial class KeyFleet
{
    /// <summary>Schedules or cancels a deletion. A scheduled key is refused at once, and later permanently.</summary>
    /// <param name="days">The waiting period in days; 0 if the key will not be deleted.</param>
    /// <param name="version"><see cref="KeyRecord.Decisions"/>. The HSMs ignore a number that has not grown.</param>
    public Task SetDeletionAsync(string request, string key, int days, int version, CancellationToken cancel) =>
        AskAsync<SetKeyEndRequest, SetKeyEndReply>(new(request, key, (ulong)days, (ulong)version), cancel);

    /// <summary>Whether the deletion of a key with this id was ever scheduled, as far as the HSMs remember.</summary>
    public async Task<bool> KnowsDeletionAsync(string key, CancellationToken cancel)
    {
        // The HSMs list the ids after a given text. Dropping the id's last character makes the list include the id.
        var page = await AskAsync<ListKeyEndsRequest, ListKeyEndsReply>(new(key[..^1]), cancel);
        return Array.Exists(page.Ends, end => end.Key == key);
    }

    /// <summary>Returns what the HSMs know about the deletion of keys, by key id.</summary>
    public async Task<Dictionary<string, WireKeyEnd>> ListDeletionsAsync(CancellationToken cancel)
    {
        var ends = new Dictionary<string, WireKeyEnd>();
        var after = "";
        while (await AskAsync<ListKeyEndsRequest, ListKeyEndsReply>(new(after), cancel) is { Ends: [_, ..] } page)
        {
            Array.ForEach(page.Ends, end => ends[end.Key] = end);
            after = page.Ends[^1].Key;
        }

        return ends;
    }

    /// <summary>Tells the HSMs that the KMS no longer has keys sealed under the domain keys before an epoch.</summary>
    /// <param name="epoch">The epoch. 0 changes nothing and only returns the newest epoch.</param>
    /// <returns>The newest epoch.</returns>
    public async Task<ulong> KeepEpochsFromAsync(ulong epoch, CancellationToken cancel) =>
        (await AskAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(epoch), cancel)).Epoch;

    /// <summary>Has the HSMs seal keys again, with the newest domain key.</summary>
    public async Task<IReadOnlyList<WireRenewedToken>> RenewAsync(WireKeyToken[] tokens, CancellationToken cancel) =>
        (await AskAsync<RenewKeyTokensRequest, RenewKeyTokensReply>(new(tokens), cancel)).Tokens;
}
