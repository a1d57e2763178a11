using System.Net;
using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.WebConsole.Clusters;

/// <summary>Asks all HSMs of a cluster when they last used some keys. Each HSM knows only its own uses since its start.</summary>
internal static class LastKeyUses
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(3);

    /// <summary>Returns a table cell for each key, with its most recent use on any HSM.</summary>
    public static async Task<Html[]> ShowAsync(Visit visit, HsmClient cluster, ulong[] keys)
    {
        var hsms = (await cluster.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), visit.Cancel)).Hsms;
        var answers = await Task.WhenAll(hsms.Select(hsm => TryReadKeyTimesAsync(cluster, hsm, keys, visit.Cancel)));
        var now = visit.Site.Time.GetUtcNow();
        var warning = answers.Contains(null) ? "An HSM did not answer" : "";
        var never = Quiet(answers.Contains(null) ? "Unknown" : "Not since the HSMs started");
        return [.. Enumerable.Range(0, keys.Length).Select(CellOf)];

        Html CellOf(int keyIndex)
        {
            var secondsUnused = answers.Min(answer => answer?[keyIndex].Unused); // Min skips nulls.
            return Below(secondsUnused is null ? never : Time(now.AddSeconds(-(double)secondsUnused)), warning);
        }
    }

    private static async Task<GetKeyTimesReply[]?> TryReadKeyTimesAsync(HsmClient cluster, WireHsmPlace hsm, ulong[] keys, CancellationToken cancel)
    {
        try
        {
            var address = (await Outgoing.ResolveAsync(hsm.Address, cancel))[0];
            await using var client = cluster.At(new IPEndPoint(address, (int)hsm.Port), AnswerWithin);
            return await Task.WhenAll(keys.Select(key => client.CallAsync<GetKeyTimesRequest, GetKeyTimesReply>(new(key), cancel)));
        }
        catch (Exception failed) when (failed is HsmRefusedException or HsmUnreachableException or HsmNotTrustedException or SocketException)
        {
            return null;
        }
    }
}
