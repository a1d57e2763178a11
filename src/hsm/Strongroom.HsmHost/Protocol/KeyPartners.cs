namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for sharing multi-Region KMS keys with other clusters.</summary>
internal static class KeyPartners
{
    public static Outcome<MakeKeyAddressReply> MakeAddress(Exchange exchange, MakeKeyAddressRequest request) =>
        exchange
            .Module.KeyPartners.MakeAddress(exchange.Caller)
            .Then(made => (Outcome<MakeKeyAddressReply>)new MakeKeyAddressReply(made.Address, (ulong)made.Until.ToUnixTimeSeconds()));

    public static async ValueTask<Outcome<EnrolKeyPartnerReply>> EnrolAsync(Exchange exchange, EnrolKeyPartnerRequest request, CancellationToken cancel) =>
        (await exchange.Module.KeyPartners.EnrolAsync(exchange.Caller, request.Name, request.Address, cancel)).With(new EnrolKeyPartnerReply());

    public static async ValueTask<Outcome<WithdrawKeyPartnerReply>> WithdrawAsync(
        Exchange exchange,
        WithdrawKeyPartnerRequest request,
        CancellationToken cancel
    ) => (await exchange.Module.KeyPartners.WithdrawAsync(exchange.Caller, request.Name, cancel)).With(new WithdrawKeyPartnerReply());

    public static Outcome<ListKeyPartnersReply> List(Exchange exchange, ListKeyPartnersRequest request) =>
        exchange
            .Module.KeyPartners.List(exchange.Caller)
            .Then(known =>
                (Outcome<ListKeyPartnersReply>)
                    new ListKeyPartnersReply(known.Own, [.. known.Partners.Select(partner => new WireKeyPartner(partner.Name, partner.Key))])
            );

    public static ValueTask<Outcome<SendKeyTokensReply>> SendAsync(Exchange exchange, SendKeyTokensRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            KeyTokens
                .Call(request.Request, request.Key)
                .Then(call =>
                    exchange.Module.KeyPartners.Send(exchange.Caller, call, [.. request.Tokens.Select(token => token.Token)], request.Details, request.Address)
                )
                .Then(parcel => (Outcome<SendKeyTokensReply>)new SendKeyTokensReply(parcel))
        );

    public static ValueTask<Outcome<ReceiveKeyTokensReply>> ReceiveAsync(Exchange exchange, ReceiveKeyTokensRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            !Guid.TryParseExact(request.Request, "D", out var id)
                ? KeyTokens.BadCall
                : exchange
                    .Module.KeyPartners.Receive(exchange.Caller, id, request.Parcel)
                    .Then(key =>
                        (Outcome<ReceiveKeyTokensReply>)
                            new ReceiveKeyTokensReply(
                                key.Id.ToString(),
                                key.Spec,
                                key.Usage,
                                key.Details,
                                [.. key.Tokens.Select(made => new WireMadeToken(made.Token, made.MaterialId, made.PublicKey))]
                            )
                    )
        );
}
