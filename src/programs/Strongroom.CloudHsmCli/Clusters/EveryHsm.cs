using Strongroom.CloudHsmCli.Configuration;
using Strongroom.CloudHsmCli.Terminal;
using Strongroom.Files;

namespace Strongroom.CloudHsmCli.Clusters;

/// <summary>Asks all HSMs at once, without a login: the configured ones, and those that these name.</summary>
internal static class EveryHsm
{
    /// <summary>The time limit for all answers of an HSM.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(9);

    /// <summary>
    /// Returns the HSMs of the cluster, and whether they answer. A needed HSM may be busy or restarting.
    /// So if it does not answer and retries are on, all HSMs are asked again with a longer timeout.
    /// </summary>
    /// <param name="needed">The id of the only HSM that the command needs. Null if it needs all.</param>
    /// <exception cref="CommandRefusedException">No HSM answers.</exception>
    public static async Task<IReadOnlyList<HsmAnswer<string>>> FindAsync(ClusterLink cluster, string? needed, CancellationToken cancel)
    {
        var triesAgain = cluster.Configuration.TriesAgain;
        try
        {
            var hsms = await AskAsync(cluster, IdOf, AnswerTimeout, cancel);
            var lacksNeededHsm = hsms.Any(hsm => hsm.Cause is not null && (needed is null || hsm.Hsm == needed));
            if (!triesAgain || !lacksNeededHsm)
            {
                return hsms;
            }
        }
        catch (CommandRefusedException) when (triesAgain) { } // No HSM has answered.

        return await AskAsync(cluster, IdOf, RetryTimeout, cancel);

        static Task<string> IdOf(HsmClient hsm, GetClusterInfoReply info, CancellationToken cancel) => Task.FromResult(info.Hsm);
    }

    /// <summary>Returns the HSM that the option --hsm-id names. Without a name, returns the cluster's only HSM.</summary>
    /// <exception cref="CommandRefusedException">The cluster has no such HSM.</exception>
    public static async Task<HsmAnswer<string>> ChooseAsync(ClusterLink cluster, string? name, CancellationToken cancel)
    {
        var hsms = await FindAsync(cluster, name, cancel);
        var matching = hsms.Where(hsm => name is null || hsm.Hsm == name).ToArray();
        return matching.Length == 1
            ? matching[0]
            : throw new CommandRefusedException($"Choose one of these HSMs with --hsm-id: {string.Join(", ", hsms.Select(hsm => hsm.Name))}");
    }

    /// <summary>Asks all HSMs, and returns their answers sorted by HSM id.</summary>
    /// <param name="within">How long to wait for an HSM that is down.</param>
    /// <param name="ask">Asks one HSM. The client is connected to this HSM and not logged in. The HSM has already described itself.</param>
    /// <exception cref="CommandRefusedException">No HSM answers.</exception>
    public static async Task<IReadOnlyList<HsmAnswer<T>>> AskAsync<T>(
        ClusterLink cluster,
        Func<HsmClient, GetClusterInfoReply, CancellationToken, Task<T>> ask,
        TimeSpan within,
        CancellationToken cancel
    )
        where T : class
    {
        var configured = cluster.Configuration.Hsms;
        List<Task<Reply<T>>> replies = [.. configured.Select(hsm => AskOneAsync(cluster, hsm, ask, within, cancel))];
        WireHsmPlace[] places = [];

        // Wait for the first reply that lists the cluster's members. Then also ask members that are not configured.
        await foreach (var reply in Task.WhenEach(replies.ToArray()))
        {
            if ((await reply).Places is { Length: > 0 } listed)
            {
                places = listed;
                var asked = configured.Select(hsm => hsm.TryResolve()).ToHashSet();
                var unasked = listed.Select(AddressOf).Where(hsm => !asked.Contains(hsm.Resolve()));
                replies.AddRange(unasked.Select(hsm => AskOneAsync(cluster, hsm, ask, within, cancel)));
                break;
            }
        }

        var answers = await Task.WhenAll(replies);
        return answers.Any(reply => reply.Value is not null)
            ? [.. Merge(answers, places).OrderBy(hsm => hsm.Name, StringComparer.Ordinal)]
            : throw new CommandRefusedException(string.Join("; ", answers.Select(reply => reply.Cause).Distinct()));
    }

    // Returns one answer for each HSM, even if it was asked at both its configured and its reported address.
    private static IEnumerable<HsmAnswer<T>> Merge<T>(Reply<T>[] replies, WireHsmPlace[] members)
        where T : class
    {
        foreach (var member in members)
        {
            var endpoint = AddressOf(member).Resolve();

            // A failed reply has no id, so it is found by its address.
            var reply = replies.FirstOrDefault(reply => reply.Hsm == member.Hsm) ?? replies.First(reply => endpoint.Equals(reply.Address.TryResolve()));
            yield return new HsmAnswer<T>(reply.Address, member.Hsm, member.Zone, reply.Value, reply.Cause);
        }

        // HSMs of the first release list no members, so all their replies count.
        // With a list of members, a failed reply from any other address is dropped: it is not from one of the HSMs.
        bool IsUnlistedHsm(Reply<T> reply) => reply.Value is not null && members.All(member => member.Hsm != reply.Hsm);
        var unlisted = members is [] ? replies : replies.Where(IsUnlistedHsm);
        foreach (var reply in unlisted.DistinctBy(reply => reply.Hsm ?? reply.Address.ToString()))
        {
            yield return new HsmAnswer<T>(reply.Address, reply.Hsm, Zone: null, reply.Value, reply.Cause);
        }
    }

    private static async Task<Reply<T>> AskOneAsync<T>(
        ClusterLink cluster,
        HostAndPort address,
        Func<HsmClient, GetClusterInfoReply, CancellationToken, Task<T>> ask,
        TimeSpan within,
        CancellationToken cancel
    )
        where T : class
    {
        if (address.TryResolve() is null)
        {
            return Failed($"The HSM's name {address.Host} does not resolve");
        }

        using var deadline = new AnswerDeadline(within, cancel);
        await using var client = cluster.CreateClientFor(address, within);
        try
        {
            var info = await deadline.AskAsync<GetClusterInfoReply, HsmUnreachableException>(client.GetClusterInfoAsync);
            var places = (await client.CallAsync<ListHsmsRequest, ListHsmsReply>(new(), deadline.Token)).Hsms;
            return new Reply<T>(address, info.Hsm, places, await ask(client, info, deadline.Token), Cause: null);
        }
        catch (Exception e) when (e is HsmUnreachableException or HsmNotTrustedException or HsmRefusedException)
        {
            return Failed(e is HsmRefusedException refused ? RefusalText.Of(refused) : e.Message);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return Failed($"{address}: no answer within {within.TotalSeconds:0} s");
        }

        Reply<T> Failed(string cause) => new(address, Hsm: null, Places: [], Value: null, cause);
    }

    private static HostAndPort AddressOf(WireHsmPlace place) => new(place.Address, (int)place.Port);

    private sealed record Reply<T>(HostAndPort Address, string? Hsm, WireHsmPlace[] Places, T? Value, string? Cause);
}
