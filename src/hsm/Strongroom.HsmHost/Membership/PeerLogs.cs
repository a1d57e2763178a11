using Strongroom.Hsm;

namespace Strongroom.HsmHost.Membership;

/// <summary>Knows whether another HSM has space in its audit log. The others are asked in the background, and only while the answer is needed.</summary>
/// <param name="ask">Asks each of the other HSMs. A task returns true if its HSM has space.</param>
internal sealed class PeerLogs(Func<IEnumerable<Task<bool>>> ask, TimeProvider clock)
{
    private static readonly TimeSpan AskAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(10);

    private volatile Answer? _lastAnswer;

    // 1 while the others are asked.
    private int _isAsking;

    private sealed record Answer(bool HasSpace, long At);

    public static PeerLogs Of(string hsm, Module module, ClusterIdentity cluster, TimeProvider clock)
    {
        return new(() => OtherMembers().Select(HasSpaceAsync), clock);

        IEnumerable<Hsm.Membership.Member> OtherMembers() => module.Membership.Members.Where(member => member.Hsm != hsm);

        async Task<bool> HasSpaceAsync(Hsm.Membership.Member peer) =>
            module.Membership.Certificate is { } certificate
            && await PeerCall.AskAsync<GetHealthRequest, GetHealthReply>(cluster, peer, certificate, new(), CancellationToken.None)
                is { AuditFull: false, AuditFailing: false };
    }

    /// <summary>Whether another HSM's audit log had space when last asked. Never blocks.</summary>
    /// <remarks>Also true if no HSM was asked recently, so that the client retries until the result is known.</remarks>
    public bool MayHaveSpace()
    {
        var last = _lastAnswer;
        var age = last is null ? TimeSpan.MaxValue : clock.GetElapsedTime(last.At);
        if (age >= AskAfter && Interlocked.Exchange(ref _isAsking, 1) == 0)
        {
            _ = Task.Run(AskAsync);
        }

        return age >= ForgetAfter || last!.HasSpace;
    }

    private async Task AskAsync()
    {
        var hasSpace = false;
        try
        {
            hasSpace = await Task.WhenEach(ask()).AnyAsync(answer => answer.IsCompletedSuccessfully && answer.Result);
        }
        finally
        {
            _lastAnswer = new(hasSpace, clock.GetTimestamp());
            Volatile.Write(ref _isAsking, 0);
        }
    }
}
