using Strongroom.Client;

namespace Strongroom.HsmHost.Protocol;

/// <summary>One fake HSM, and the options of a client that uses one connection to it. None of its time limits ends during a test.</summary>
internal sealed class LoneHsm : IDisposable
{
    public LoneHsm()
    {
        Hsm = new(Customer);
        Options = new()
        {
            ClusterId = TestHsm.Cluster,
            Hsms = [Hsm.EndPoint],
            Trust = ClusterTrust.FromKeys(Hsm.KeySha256, null),
            FollowCluster = false,
            Connections = 1,
            Logger = Log,
            ReachWithin = Waiting.Limit,
            AnswerWithin = Waiting.Limit,
            Patience = Waiting.Limit,
        };
    }

    public TestAuthority Customer { get; } = new("customer");

    public ClientLog Log { get; } = new();

    public FakeHsm Hsm { get; }

    public HsmClientOptions Options { get; }

    public static HsmRefusedException Refusal(ulong rv) => new("", rv, "no");

    public void Dispose()
    {
        Hsm.Dispose();
        Customer.Dispose();
    }
}
