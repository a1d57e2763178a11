using Strongroom.Hsm.Identifiers;
using Strongroom.HsmHost.Membership;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Hello, Attach and Echo. With them, an instance proves on a new connection that it has its key.</summary>
internal static class Handshake
{
    private const int ChallengeSize = 32;

    // C clients show only the first 130 bytes of these texts. New clients explain CKR_FUNCTION_NOT_SUPPORTED as an HSM that is too old.
    private static readonly Cause ClientTooOld = new(Rv.FunctionFailed, "this client is too old for the HSM. Upgrade the client to Strongroom 0.11.0 or later");
    private static readonly Cause HsmTooOld = new(Rv.FunctionNotSupported, "the HSM is too old for this client's version of the protocol. Upgrade the HSM");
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
            var refusal = request.Versions.Any(offered => offered > ProtocolLimits.Versions[^1]) ? HsmTooOld : ClientTooOld;
            peer.EndReason = refusal.Text;
            return refusal;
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
