using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for attestations of keys, and for the cluster's certificate.</summary>
internal static class Certificates
{
    private const int MaxCauseLength = 250;

    public static Outcome<AttestKeyReply> Attest(Exchange exchange, AttestKeyRequest request)
    {
        var vouching = exchange.Peer.Hsm.Vouching;
        var statement = exchange.Module.Keys.WriteStatement(
            exchange.Caller,
            new SessionId(request.Session),
            new ObjectHandle(request.Handle),
            (request.Nonce ?? default).Span,
            Product.Version
        );
        return statement.Map(bytes => new AttestKeyReply(
            bytes,
            vouching.SignAsHsm(bytes),
            vouching.HsmCertificates,
            vouching.SignAsCluster(bytes),
            vouching.ClusterCertificate
        ));
    }

    public static Outcome<GetClusterTrustReply> GetTrust(Exchange exchange, GetClusterTrustRequest request)
    {
        var hsms = Health.ListHsms(exchange, new()).Value.Hsms;
        var (key, nextKey, anchor) = exchange.Peer.Hsm.Vouching.DescribeTrust();
        return new GetClusterTrustReply(key, nextKey, anchor, hsms);
    }

    public static Outcome<RequestCertificateReply> Request(Exchange exchange, RequestCertificateRequest request) =>
        exchange.Module.Cluster.MayRequestCertificate(exchange.Caller).With(new RequestCertificateReply(exchange.Peer.Hsm.Vouching.Request));

    public static async ValueTask<Outcome<RequestNextKeyReply>> RequestNextKeyAsync(Exchange exchange, RequestNextKeyRequest request, CancellationToken cancel)
    {
        var reply = default(RequestNextKeyReply); // Set by the callback, which runs only if the caller is permitted.
        var outcome = await exchange.Module.Cluster.RequestNextKeyAsync(exchange.Caller, async mandate =>
        {
            var nextKey = await exchange.Peer.Hsm.Vouching.RequestForNextKeyAsync(mandate, cancel);
            reply = nextKey.IsOk ? new RequestNextKeyReply(nextKey.Value.Request, nextKey.Value.KeySha256) : default;
            return nextKey.WithoutValue();
        });
        return outcome.IsOk ? reply : outcome.Cause;
    }

    public static ValueTask<Outcome> InstallAsync(Exchange exchange, InstallCertificateRequest request, CancellationToken cancel) =>
        exchange.Module.Cluster.RenewCertificateAsync(
            exchange.Caller,
            () => CertificateNames.DescribeWithHash($"{request.Certificate}\n{request.TrustAnchor}"),
            mandate => RenewAsync(exchange.Peer.Hsm.Vouching, mandate, request.Certificate, request.TrustAnchor, cancel)
        );

    /// <summary>Installs a certificate. Returns a refusal if it is not valid, or if the disk is full.</summary>
    public static async ValueTask<Outcome> RenewAsync(Vouching vouching, Mandate mandate, string certificate, string trustAnchor, CancellationToken cancel)
    {
        try
        {
            return await vouching.RenewAsync(mandate, certificate, trustAnchor, cancel);
        }
        catch (IdentityException e)
        {
            return new Cause(Rv.ArgumentsBad, ProtocolText.Cut(e.Message, MaxCauseLength));
        }
        catch (StateException e) when (e.IsFullDisk)
        {
            return Refusals.StateDiskFull;
        }
    }
}
