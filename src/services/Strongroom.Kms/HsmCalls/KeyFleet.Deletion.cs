using Strongroom.Client;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Kms.HsmCalls;

// Deleting keys, and ending the epochs in which deleted keys were sealed.
internal sealed partial class KeyFleet
{
    /// <summary>
    /// Tells the HSMs whether a key will be deleted. If it will, they refuse to use it from now on. After the waiting period, they refuse it permanently.
    /// </summary>
    /// <param name="days">The waiting period in days; 0 if the key will not be deleted.</param>
    /// <param name="version">The value of <see cref="KeyRecord.Decisions"/>. The HSMs ignore a message if they know one with the same or
    /// a higher value.</param>
    public async Task SetEndAsync(string request, string key, int days, int version, CancellationToken cancel)
    {
        try
        {
            await Hsms.CallAsync<SetKeyEndRequest, SetKeyEndReply>(new(request, key, (ulong)days, (ulong)version), cancel);
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported)
        {
            // HSMs of an earlier release apply these messages in the order in which they arrive.
            Task sending =
                days == 0
                    ? AskAsync<CancelKeyEndRequest, CancelKeyEndReply>(new(request, key), cancel)
                    : AskAsync<ScheduleKeyEndRequest, ScheduleKeyEndReply>(new(request, key, (ulong)days), cancel);
            await sending;
        }
        catch (Exception failed) when (ErrorOf(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Whether the deletion of a key with this id was ever scheduled, as far as the HSMs remember.</summary>
    public async Task<bool> KnowsEndAsync(string key, CancellationToken cancel)
    {
        // The list is ordered, and begins after the given text.
        var page = await AskAsync<ListKeyEndsRequest, ListKeyEndsReply>(new(key[..^1]), cancel);
        return Array.Exists(page.Ends, end => end.Key == key);
    }

    /// <summary>Returns what the HSMs know about the deletion of keys, by key id. Null if the HSMs are of a release that can't report this.</summary>
    public async Task<Dictionary<string, WireKeyEnd>?> ListEndsAsync(CancellationToken cancel)
    {
        var ends = new Dictionary<string, WireKeyEnd>();
        try
        {
            var after = "";
            while (await Hsms.CallAsync<ListKeyEndsRequest, ListKeyEndsReply>(new(after), cancel) is { Ends: { Length: > 0 } page })
            {
                Array.ForEach(page, end => ends[end.Key] = end);
                after = page[^1].Key;
            }

            return ends;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported)
        {
            return null;
        }
        catch (Exception failed) when (ErrorOf(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>
    /// Tells the HSMs that the KMS no longer has tokens from before an epoch. A token is a key that the HSMs have sealed with the key of an epoch.
    /// </summary>
    /// <param name="epoch">The epoch. 0 changes nothing and only returns the newest epoch.</param>
    /// <returns>The newest epoch; 0 if the HSMs are of a release without epochs.</returns>
    public async Task<ulong> KeepFromAsync(ulong epoch, CancellationToken cancel)
    {
        try
        {
            return (await Hsms.CallAsync<KeepTokensFromRequest, KeepTokensFromReply>(new(epoch), cancel)).Epoch;
        }
        catch (HsmRefusedException refusal) when (refusal.Rv == Ckr.FunctionNotSupported)
        {
            return 0;
        }
        catch (Exception failed) when (ErrorOf(failed) is { } error)
        {
            throw error;
        }
    }

    /// <summary>Has the HSMs seal keys again, with the newest domain key.</summary>
    public async Task<IReadOnlyList<WireRenewedToken>> RenewAsync(WireKeyToken[] tokens, CancellationToken cancel) =>
        (await AskAsync<RenewKeyTokensRequest, RenewKeyTokensReply>(new(tokens), cancel)).Tokens;
}
