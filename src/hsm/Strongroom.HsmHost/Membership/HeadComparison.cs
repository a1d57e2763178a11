using Microsoft.Extensions.Logging;
using Strongroom.Hsm;
using Strongroom.Hsm.Membership;
using Strongroom.Store.Anchors;

namespace Strongroom.HsmHost.Membership;

/// <summary>
/// Checks whether all HSMs of the cluster use the same store. If there are two copies of a store, each is consistent in itself. So HSMs can
/// detect this only by comparing what they have read.
/// An HSM that has written to the store asks the other HSMs soon afterwards, but at most every ten seconds. With etcd, it also asks
/// every 30 seconds, because the others may have recovered the cluster without it. An HSM whose store lacks a commit stops.
/// </summary>
/// <param name="lost">The identity keys of the HSMs that a recovery has given up.</param>
internal sealed class HeadComparison(
    string hsm,
    HardwareIdentity identity,
    ClusterIdentity cluster,
    Module module,
    IReadOnlyDictionary<string, byte[]> lost,
    TimeProvider clock,
    ForkGuard guard
) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SharedStorePeriod = TimeSpan.FromSeconds(30);

    // The maximum number of attempts for HSMs that do not answer. More are not needed, because an HSM that was down asks the others itself when it starts.
    private const int MaxTries = 3;

    private readonly CancellationTokenSource _stopping = new();
    private Task _comparing = Task.CompletedTask;

    /// <summary>Starts to compare this HSM's last commit with the other HSMs', in the background.</summary>
    /// <param name="announce">Tells the clients of a recovery. It runs before each comparison.</param>
    /// <param name="isShared">Whether HSMs of other machines can use the store.</param>
    public void Start(Func<CancellationToken, Task> announce, bool isShared, ILogger logger)
    {
        var began = clock.GetTimestamp();
        _comparing = Task.Run(() => CompareAfterWritesAsync(CountReasons, AnnounceAndCompareAsync, logger, clock, _stopping.Token));

        async Task AnnounceAndCompareAsync()
        {
            await announce(_stopping.Token);
            await CompareWithAllAsync();
        }

        // Each own commit is a reason to compare. With a shared store, each period that has passed is one too.
        ulong CountReasons()
        {
            // After a recovery, the first period ends at the first poll, so that the recovery is announced at once.
            var skippedTime = lost.Count > 0 ? SharedStorePeriod - PollInterval : TimeSpan.Zero;
            var periods = isShared ? (ulong)((clock.GetElapsedTime(began) + skippedTime) / SharedStorePeriod) : 0;
            return module.OwnCommits + periods;
        }
    }

    /// <summary>Returns this HSM's last commit (head). Can stop this HSM if its store lacks a member's head.</summary>
    /// <exception cref="IdentityException">The question does not come from an HSM of the cluster, or the store can't be read now.</exception>
    public async ValueTask<byte[]> AnswerAsync(ReadOnlyMemory<byte> question, CancellationToken cancel)
    {
        ReadOnlyMemory<byte>? FindLostKey(string id) => lost.TryGetValue(id, out var key) ? key : default(ReadOnlyMemory<byte>?);

        var received = SeenHead.Read(question, cluster.Cluster.Value, hsm, from => FindMemberKey(from) ?? FindLostKey(from));

        // Read the store first. If this HSM does not know the other HSM's head afterwards, the head is not in its store.
        if (await module.FindStoreTroubleAsync(cancel) is not null)
        {
            throw new IdentityException("the store can't be read now");
        }

        var witnessed = new WitnessedHead(received.From, received.Head);
        var answer = new SeenHead(cluster.Cluster.Value, hsm, received.From, received.Nonce, module.NewestId, module.Lacks(witnessed)).Write(identity);
        if (FindMemberKey(received.From) is not null) // An HSM that a recovery has given up can't stop this one.
        {
            guard.StopIfHeadIsMissing(witnessed);
        }

        return answer;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _comparing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Runs the comparison whenever the count of writes has changed, and retries it if it fails.</summary>
    internal static async Task CompareAfterWritesAsync(
        Func<ulong> countWrites,
        Func<Task> compare,
        ILogger logger,
        TimeProvider clock,
        CancellationToken stopping
    )
    {
        var comparedWrites = countWrites();
        while (true)
        {
            await Task.Delay(PollInterval, clock, stopping);
            var writes = countWrites();
            if (writes == comparedWrites)
            {
                continue;
            }

            try
            {
                await compare();
                comparedWrites = writes;
            }
            catch (Exception failed) when (!stopping.IsCancellationRequested)
            {
                // Every exception must be caught here. Nothing awaits this loop before the HSM stops, and without it nobody would detect a fork.
                Log.HeadsNotCompared(logger, failed.Message);
                await Task.Delay(Pause, clock, stopping);
            }
        }
    }

    private async Task CompareWithAllAsync()
    {
        Member[] unanswered = [.. module.Membership.Members.Where(member => member.Hsm != hsm)];
        for (var tries = 0; tries < MaxTries && unanswered.Length > 0; tries++)
        {
            var answered = await Task.WhenAll(unanswered.Select(CompareAsync));
            unanswered = [.. unanswered.Where((_, index) => !answered[index])];
            await Task.Delay(Pause, clock, _stopping.Token);
        }
    }

    // Returns false if the other HSM did not answer, or the store can't be read.
    private async Task<bool> CompareAsync(Member peer)
    {
        var certificate = module.Membership.Certificate;
        var question = new HeadQuestion(hsm, identity, cluster);
        if (certificate is null || await question.AskAsync(peer, certificate, module.NewestId, _stopping.Token) is not { } answer)
        {
            return false;
        }

        // This HSM may just be behind, so it must read the store before it decides.
        var isRead = await module.FindStoreTroubleAsync(_stopping.Token) is null;
        if (isRead && FindMemberKey(peer.Hsm) is not null)
        {
            guard.StopIfHeadIsMissing(new(peer.Hsm, answer.Head));
        }

        return isRead;
    }

    private ReadOnlyMemory<byte>? FindMemberKey(string id) => module.Membership.Members.FirstOrDefault(member => member.Hsm == id)?.IdentityKey;
}
