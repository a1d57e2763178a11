using System.Text;
using Strongroom.Files;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for the trust anchors for clients, and for whether clients must present a certificate.</summary>
internal static class Mtls
{
    private static readonly Cause TooLong = new(Rv.ArgumentsBad, $"a trust anchor has at most {ClusterLimits.MaxTrustAnchorLength} bytes");

    public static async ValueTask<Outcome<RegisterTrustAnchorReply>> RegisterAsync(
        Exchange exchange,
        RegisterTrustAnchorRequest request,
        CancellationToken cancel
    )
    {
        var anchor = await exchange.Module.Mtls.RegisterAnchorAsync(
            exchange.Caller,
            () => Read(request.Certificates),
            CertificateNames.DescribeWithHash,
            cancel
        );
        return anchor.IsOk ? new RegisterTrustAnchorReply((ulong)anchor.Value.Reference) : anchor.Cause;
    }

    /// <summary>Checks the certificates of a trust anchor, and returns them in the form in which they are stored.</summary>
    public static Outcome<string> Read(string certificates)
    {
        if (Encoding.UTF8.GetByteCount(certificates) > ClusterLimits.MaxTrustAnchorLength)
        {
            return TooLong;
        }

        try
        {
            return string.Concat(Identity.CustomerCa.Read(certificates).Select(Pem.Certificate));
        }
        catch (IdentityException e)
        {
            // Certificates are public, so the caller can see what is wrong with them.
            return new Cause(Rv.ArgumentsBad, ProtocolText.Cut(e.Message, maxBytes: 200));
        }
    }

    public static ValueTask<Outcome> DeregisterAsync(Exchange exchange, DeregisterTrustAnchorRequest request, CancellationToken cancel) =>
        exchange.Module.Mtls.DeregisterAnchorAsync(exchange.Caller, (int)Math.Min(request.Reference, int.MaxValue), cancel);

    public static Outcome<ListTrustAnchorsReply> List(Exchange exchange, ListTrustAnchorsRequest request)
    {
        exchange.RequireAttached();
        return new ListTrustAnchorsReply([.. exchange.Module.Mtls.Anchors.Select(anchor => new WireTrustAnchor((ulong)anchor.Reference, anchor.Certificates))]);
    }

    public static Outcome<GetMtlsEnforcementReply> GetEnforcement(Exchange exchange, GetMtlsEnforcementRequest request) =>
        exchange.Module.Mtls.GetEnforcement(exchange.Caller).Map(isEnforced => new GetMtlsEnforcementReply(isEnforced));

    public static ValueTask<Outcome> SetEnforcementAsync(Exchange exchange, SetMtlsEnforcementRequest request, CancellationToken cancel) =>
        exchange.Module.Mtls.SetEnforcementAsync(exchange.Caller, request.Enforced, exchange.Peer.ClientAnchor, cancel);
}
