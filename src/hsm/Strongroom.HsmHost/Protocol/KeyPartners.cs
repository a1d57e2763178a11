namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions for sharing multi-Region KMS keys with other clusters.</summary>
internal static class KeyPartners
{
    public static Outcome<MakeKeyAddressReply> MakeAddress(Exchange exchange, MakeKeyAddressRequest request) =>
        exchange.Module.KeyPartners.MakeAddress(exchange.Caller).Map(made => new MakeKeyAddressReply(made.Address, (ulong)made.Until.ToUnixTimeSeconds()));

    public static ValueTask<Outcome> EnrolAsync(Exchange exchange, EnrolKeyPartnerRequest request, CancellationToken cancel) =>
        exchange.Module.KeyPartners.EnrolAsync(exchange.Caller, request.Name, request.Address, cancel);

    public static ValueTask<Outcome> WithdrawAsync(Exchange exchange, WithdrawKeyPartnerRequest request, CancellationToken cancel) =>
        exchange.Module.KeyPartners.WithdrawAsync(exchange.Caller, request.Name, cancel);

    public static Outcome<ListKeyPartnersReply> List(Exchange exchange, ListKeyPartnersRequest request) =>
        exchange
            .Module.KeyPartners.List(exchange.Caller)
            .Map(list => new ListKeyPartnersReply(list.Own, [.. list.Partners.Select(partner => new WireKeyPartner(partner.Name, partner.Key))]));

    public static Outcome<SendKeyTokensReply> Send(Exchange exchange, SendKeyTokensRequest request) =>
        KeyTokens
            .ParseCall(request.Request, request.Key)
            .Then(call =>
                exchange.Module.KeyPartners.Send(exchange.Caller, call, [.. request.Tokens.Select(token => token.Token)], request.Details, request.Address)
            )
            .Map(parcel => new SendKeyTokensReply(parcel));

    public static Outcome<ReceiveKeyTokensReply> Receive(Exchange exchange, ReceiveKeyTokensRequest request)
    {
        if (!Guid.TryParseExact(request.Request, "D", out var id))
        {
            return KeyTokens.MalformedIds;
        }

        var received = exchange.Module.KeyPartners.Receive(exchange.Caller, id, request.Parcel);
        return received.Map(key => new ReceiveKeyTokensReply(
            key.Id.ToString(),
            key.Spec,
            key.Usage,
            key.Details,
            [.. key.Tokens.Select(made => new WireMadeToken(made.Token, made.MaterialId, made.PublicKey))]
        ));
    }
}
