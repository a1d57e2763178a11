using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The functions that KMS servers use.</summary>
internal static class KeyTokens
{
    public static readonly Cause MalformedIds = new(
        Rv.ArgumentsBad,
        "a request to the KMS is named by a UUID, and a KMS key by a UUID or by mrk- and 32 hexadecimal digits"
    );
    private const int KeyEndsInReply = 128;

    public static Outcome<GetMetadataKeyReply> GetMetadataKey(Exchange exchange, GetMetadataKeyRequest request) =>
        exchange.Module.KeyTokens.GetMetadataKey(exchange.Caller, exchange.Scratch).With(new GetMetadataKeyReply(exchange.Scratch.Written));

    public static Outcome<MakeKeyTokenReply> Make(Exchange exchange, MakeKeyTokenRequest request) =>
        ParseCall(request.Request, request.Key)
            .Then(call => exchange.Module.KeyTokens.Make(exchange.Caller, call, request.Spec, request.Usage))
            .Map(made => new MakeKeyTokenReply(made.Token, made.MaterialId, made.PublicKey));

    public static Outcome<SealDataReply> Seal(Exchange exchange, SealDataRequest request)
    {
        var randomBytes = (int)Math.Min(request.Draw, int.MaxValue);
        var plaintext = request.Reveal ? exchange.Scratch : null; // The buffer that receives it, if it is wanted.
        return ParseCall(request.Request, request.Key)
            .Then(call => exchange.Module.KeyTokens.Seal(exchange.Caller, call, request.Token, request.Context, request.Data, randomBytes, plaintext))
            .Map(ciphertext => new SealDataReply(ciphertext, exchange.Scratch.Written));
    }

    public static Outcome<SealKeyPairReply> SealPair(Exchange exchange, SealKeyPairRequest request)
    {
        var privateKey = request.Reveal ? exchange.Scratch : null;
        return ParseCall(request.Request, request.Key)
            .Then(call => exchange.Module.KeyTokens.SealPair(exchange.Caller, call, request.Token, request.Context, request.Spec, privateKey))
            .Map(pair => new SealKeyPairReply(pair.Ciphertext, exchange.Scratch.Written, pair.PublicKey));
    }

    public static Outcome<OpenDataReply> Open(Exchange exchange, OpenDataRequest request)
    {
        var call = ParseCall(request.Request, request.Key);
        return call.IsOk
            ? exchange
                .Module.KeyTokens.Open(exchange.Caller, call.Value, request.Token, request.Context, request.Ciphertext, exchange.Scratch)
                .With(new OpenDataReply(exchange.Scratch.Written))
            : call.Cause;
    }

    public static Outcome<ResealDataReply> Reseal(Exchange exchange, ResealDataRequest request)
    {
        if (!KmsKeyId.TryParse(request.ToKey, out var toKey))
        {
            return MalformedIds;
        }

        var tokens = exchange.Module.KeyTokens;
        return ParseCall(request.Request, request.Key)
            .Then(call => tokens.Reseal(exchange.Caller, call, request.Token, request.Context, request.Ciphertext, toKey, request.ToToken, request.ToContext))
            .Map(ciphertext => new ResealDataReply(ciphertext));
    }

    public static Outcome<UseKeyTokenReply> Use(Exchange exchange, UseKeyTokenRequest request)
    {
        var call = ParseCall(request.Request, request.Key);
        if (!call.IsOk)
        {
            return call.Cause;
        }

        if (!Operations.TryParseUse(request.Use, out var use))
        {
            return Operations.UnknownUse;
        }

        var tokens = exchange.Module.KeyTokens;
        return tokens
            .Use(exchange.Caller, call.Value, request.Token, use, request.Algorithm, request.IsDigest, request.Data, request.Signature, exchange.Scratch)
            .With(new UseKeyTokenReply(exchange.Scratch.Written));
    }

    public static Outcome<BeginKeyImportReply> BeginImport(Exchange exchange, BeginKeyImportRequest request) =>
        ParseCall(request.Request, request.Key)
            .Then(call => exchange.Module.KeyTokens.BeginImport(exchange.Caller, call, request.WrappingSpec))
            .Map(key => new BeginKeyImportReply(key.Token, key.PublicKey, (ulong)key.Until.ToUnixTimeSeconds()));

    public static Outcome<FinishKeyImportReply> FinishImport(Exchange exchange, FinishKeyImportRequest request) =>
        ParseCall(request.Request, request.Key)
            .Then(call =>
                exchange.Module.KeyTokens.FinishImport(
                    exchange.Caller,
                    call,
                    request.ImportToken,
                    request.Algorithm,
                    request.Wrapped,
                    request.Spec,
                    request.Usage,
                    isForTests: exchange.Peer.Hsm.RootOfTrust() == "file"
                )
            )
            .Map(made => new FinishKeyImportReply(made.Token, made.MaterialId, made.PublicKey));

    public static async ValueTask<Outcome<ScheduleKeyEndReply>> ScheduleEndAsync(Exchange exchange, ScheduleKeyEndRequest request, CancellationToken cancel)
    {
        var call = ParseCall(request.Request, request.Key);
        var days = (int)Math.Min(request.Days, int.MaxValue);
        var ends = call.IsOk ? await exchange.Module.KeyTokens.ScheduleDeletionAsync(exchange.Caller, call.Value, days, cancel) : call.Cause;
        return ends.Map(time => new ScheduleKeyEndReply((ulong)time.ToUnixTimeSeconds()));
    }

    public static async ValueTask<Outcome> CancelEndAsync(Exchange exchange, CancelKeyEndRequest request, CancellationToken cancel)
    {
        var call = ParseCall(request.Request, request.Key);
        return call.IsOk ? await exchange.Module.KeyTokens.CancelDeletionAsync(exchange.Caller, call.Value, cancel) : call.Cause;
    }

    public static async ValueTask<Outcome> SetEndAsync(Exchange exchange, SetKeyEndRequest request, CancellationToken cancel)
    {
        var call = ParseCall(request.Request, request.Key);
        var days = (int)Math.Min(request.Days, int.MaxValue);
        return call.IsOk ? await exchange.Module.KeyTokens.SetDeletionAsync(exchange.Caller, call.Value, days, request.Version, cancel) : call.Cause;
    }

    public static Outcome<ListKeyEndsReply> ListEnds(Exchange exchange, ListKeyEndsRequest request)
    {
        var ends = exchange.Module.KeyTokens.ListDeletions(exchange.Caller, request.After, KeyEndsInReply);
        return ends.IsOk ? new ListKeyEndsReply([.. ends.Value.Select(end => new WireKeyEnd(end.Key, end.IsEnding, end.Version))]) : ends.Cause;
    }

    public static Outcome<RenewKeyTokensReply> Renew(Exchange exchange, RenewKeyTokensRequest request)
    {
        var tokens = new List<(KmsKeyId, ReadOnlyMemory<byte>)>();
        foreach (var token in request.Tokens)
        {
            if (!KmsKeyId.TryParse(token.Key, out var key))
            {
                return MalformedIds;
            }

            tokens.Add((key, token.Token));
        }

        var renewed = exchange.Module.KeyTokens.Renew(exchange.Caller, tokens);
        return renewed.Map(outcomes => new RenewKeyTokensReply([
            .. outcomes.Select(token => token.IsOk ? new WireRenewedToken(token.Value, Cause: "") : new WireRenewedToken(default, token.Cause.ToString())),
        ]));
    }

    public static async ValueTask<Outcome<KeepTokensFromReply>> KeepFromAsync(Exchange exchange, KeepTokensFromRequest request, CancellationToken cancel) =>
        (await exchange.Module.KeyTokens.ReportOldestEpochAsync(exchange.Caller, request.Epoch, cancel)).Map(epoch => new KeepTokensFromReply(epoch));

    public static Outcome<KmsCall> ParseCall(string requestUuid, string key) =>
        Guid.TryParseExact(requestUuid, "D", out var id) && KmsKeyId.TryParse(key, out var keyId) ? new KmsCall(id, keyId) : MalformedIds;
}
