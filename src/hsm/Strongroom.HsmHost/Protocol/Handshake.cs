using Strongroom.Hsm.Identifiers;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Hello, Attach and Echo. With them, an instance proves on a new connection that it has its key.</summary>
internal static class Handshake
{
    private const int ChallengeSize = 32;
    private static readonly Cause NoCommonVersion = new(Rv.FunctionNotSupported, "client and HSM have no version of the protocol in common");
    private static readonly Cause BadInstanceKey = new(Rv.ArgumentsBad, "an instance key has 32 bytes");

    public static Outcome<HelloReply> Hello(Exchange exchange, HelloRequest request)
    {
        var peer = exchange.Peer;
        if (peer.ClaimedKey is not null)
        {
            throw new WireFormatException("a second Hello");
        }

        var commonVersions = ProtocolLimits.Versions.ToArray().Intersect(request.Versions).ToArray();
        if (commonVersions.Length == 0)
        {
            peer.EndReason = NoCommonVersion.Text;
            return NoCommonVersion;
        }

        if (request.Instance.Length != InstanceKey.Size)
        {
            peer.EndReason = BadInstanceKey.Text;
            return BadInstanceKey;
        }

        var version = commonVersions.Max();
        peer.Version = version;
        peer.ClaimedKey = new InstanceKey(request.Instance.Span);
        peer.Challenge = new byte[ChallengeSize];
        RandomSource.Fill(peer.Challenge);
        return new HelloReply(version, peer.Challenge, peer.Hsm.Cluster, peer.Hsm.Hsm, ProtocolLimits.Frame);
    }

    public static Outcome<AttachReply> Attach(Exchange exchange, AttachRequest request)
    {
        var peer = exchange.Peer;
        if (peer.ClaimedKey is not { } instance || peer.Challenge is not { } challenge)
        {
            throw new WireFormatException("Attach without a challenge");
        }

        peer.Challenge = null; // Each challenge can be answered only once, even if the answer is wrong.
        var ticket = RecoveryNotice.SealedPartOf(request.Ticket ?? default).Span;
        var attached = exchange.Module.Logins.Attach(instance, challenge, request.Signature.Span, ticket, peer.Host);
        if (!attached.IsOk)
        {
            peer.EndReason = attached.Cause.Text;
            return attached.Cause;
        }

        peer.Caller = attached.Value.Caller;
        return new AttachReply(attached.Value.LoggedIn, attached.Value.TicketCause?.ToString());
    }

    public static Outcome<EchoReply> Echo(Exchange exchange, EchoRequest request)
    {
        exchange.RequireAttached();
        return new EchoReply(request.Data);
    }
}
