using Strongroom.Hsm.Membership;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for the health of this HSM, and for the list of the cluster's HSMs.</summary>
internal static class Health
{
    private const int MaxUnerased = 64;
    private const int MaxMembers = 64;
    private const int MaxNameLength = 64;

    public static Outcome<GetHealthReply> Get(Exchange exchange, GetHealthRequest request)
    {
        exchange.RequireAttached();
        var hsm = exchange.Peer.Hsm;
        var position = exchange.Module.Position;
        var audit = exchange.Module.Audit.Trouble;
        var certificates = hsm.Vouching.ListExpiries();
        return new GetHealthReply(
            hsm.Cluster,
            hsm.Hsm,
            (ulong)(exchange.Module.Cluster.GetInfo().Active ? HsmState.Active : HsmState.Initialized),
            Product.Version,
            (ulong)hsm.Uptime().TotalSeconds,
            position.Epoch,
            position.Sequence,
            audit.IsFull,
            audit.IsFailing,
            [.. certificates.Select(certificate => ToWire(certificate.Expiry, certificate.Warning))]
        );

        static WireCertificateLife ToWire(CertificateExpiry expiry, int warning) =>
            new(expiry.Name, expiry.Subject, (ulong)Math.Max(0, expiry.NotAfter.ToUnixTimeSeconds()), (ulong)warning);
    }

    /// <summary>Lets the HSMs of a cluster compare what they have read from the store.</summary>
    public static async ValueTask<Outcome<CompareHeadsReply>> CompareHeadsAsync(Exchange exchange, CompareHeadsRequest request, CancellationToken cancel)
    {
        exchange.RequireAttached();
        try
        {
            return new CompareHeadsReply(await exchange.Peer.Hsm.Heads.AnswerAsync(request.Head, cancel));
        }
        catch (IdentityException e)
        {
            return new Cause(Rv.ArgumentsBad, e.Message);
        }
    }

    public static Outcome<ProbeReply> Probe(Exchange exchange, ProbeRequest request)
    {
        exchange.RequireAttached();
        var probe = exchange.Module.Probe;
        var failure = probe.Run() ?? "";
        var unixSeconds = (ulong)Math.Max(0, probe.Now.ToUnixTimeSeconds());
        return new ProbeReply(failure, unixSeconds, exchange.Peer.Hsm.ShareSet() ?? "");
    }

    public static Outcome<GetFullDisksReply> GetFullDisks(Exchange exchange, GetFullDisksRequest request)
    {
        exchange.RequireAttached();
        return new GetFullDisksReply([.. exchange.Peer.Hsm.Disks.ListFullDisks().Select(name => new WireDisk(name))]);
    }

    public static Outcome<GetFipsModuleReply> GetFipsModule(Exchange exchange, GetFipsModuleRequest request)
    {
        exchange.RequireAttached();
        return new GetFipsModuleReply(FipsModule.Loaded?.Name ?? "", FipsModule.Loaded?.Version ?? "", (ulong)(exchange.Peer.Hsm.FipsCertificate ?? 0));
    }

    /// <summary>Returns how earlier releases used AES-GCM, from the audit log.</summary>
    public static async ValueTask<Outcome<GetEarlierGcmUseReply>> GetEarlierGcmUseAsync(
        Exchange exchange,
        GetEarlierGcmUseRequest request,
        CancellationToken cancel
    )
    {
        exchange.RequireAttached();
        var use = await exchange.Module.Audit.FindEarlierGcmUseAsync(cancel);
        return new GetEarlierGcmUseReply(use.IsComplete, (ulong)use.Keys, (ulong)Math.Max(0, use.Last.ToUnixTimeSeconds()));
    }

    public static Outcome<ListHsmsReply> ListHsms(Exchange exchange, ListHsmsRequest request)
    {
        exchange.RequireAttached();
        return new ListHsmsReply([
            .. exchange.Module.Membership.Members.Select(member => new WireHsmPlace(member.Hsm, member.Address, (ulong)member.Port, member.Zone)),
        ]);
    }

    /// <summary>Returns which etcd members answer. `strongroom status` on the HSM's machine shows the causes.</summary>
    public static Outcome<GetStoreMembersReply> GetStoreMembers(Exchange exchange, GetStoreMembersRequest request)
    {
        exchange.RequireAttached();
        var members = exchange.Module.StoreMembers.Take(MaxMembers);
        return new GetStoreMembersReply([.. members.Select(member => new WireStoreMember(Shorten(member.Name), member.Trouble is null))]);

        static string Shorten(string name) => ProtocolText.Cut(name, MaxNameLength);
    }

    /// <summary>Returns whether the store can be read, and other information about the whole cluster.</summary>
    public static async ValueTask<Outcome<GetClusterHealthReply>> GetClusterHealthAsync(
        Exchange exchange,
        GetClusterHealthRequest request,
        CancellationToken cancel
    )
    {
        exchange.RequireAttached();

        // Return only whether there is a problem. The cause contains names of machines and files, so only `strongroom status` on the HSM's
        // own machine shows it.
        var isAway = await exchange.Module.FindStoreTroubleAsync(cancel) is not null;
        return new GetClusterHealthReply(
            isAway,
            [.. exchange.Module.Membership.Unerased.TakeLast(MaxUnerased).Select(lost => new WireRemovedHsm(lost.Hsm, (ulong)lost.At.ToUnixTimeSeconds()))],
            [.. exchange.Module.Cluster.ListPublicSettings().Select(setting => new WireSetting(setting.Name, setting.Value))],
            (ulong)Member.NewestForm,
            (ulong)exchange.Module.Membership.WrittenForm
        );
    }
}
