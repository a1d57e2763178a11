using Strongroom.Hsm.Identifiers;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The functions that KMS servers use.</summary>
internal static class KeyTokens
{
    public static readonly Cause BadCall = new(
        Rv.ArgumentsBad,
        "a request to the KMS is named by a UUID, and a KMS key by a UUID or by mrk- and 32 hexadecimal digits"
    );
    private const int KeyEndsInReply = 128;
    private static readonly Cause BadUse = new(Rv.ArgumentsBad, "there is no such use of a key");

    public static Outcome<GetMetadataKeyReply> GetMetadataKey(Exchange exchange, GetMetadataKeyRequest request) =>
        exchange.Module.KeyTokens.GetMetadataKey(exchange.Caller, exchange.Scratch).With(new GetMetadataKeyReply(exchange.Scratch.Written));

    public static ValueTask<Outcome<MakeKeyTokenReply>> MakeAsync(Exchange exchange, MakeKeyTokenRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            Call(request.Request, request.Key)
                .Then(call => exchange.Module.KeyTokens.Make(exchange.Caller, call, request.Spec, request.Usage))
                .Then(made => (Outcome<MakeKeyTokenReply>)new MakeKeyTokenReply(made.Token, made.MaterialId, made.PublicKey))
        );

    public static Outcome<SealDataReply> Seal(Exchange exchange, SealDataRequest request) =>
        Call(request.Request, request.Key)
            .Then(call =>
                exchange.Module.KeyTokens.Seal(
                    exchange.Caller,
                    call,
                    request.Token,
                    request.Context,
                    request.Data,
                    (int)Math.Min(request.Draw, int.MaxValue),
                    request.Reveal ? exchange.Scratch : null
                )
            )
            .Then(made => (Outcome<SealDataReply>)new SealDataReply(made, exchange.Scratch.Written));

    public static ValueTask<Outcome<SealKeyPairReply>> SealPairAsync(Exchange exchange, SealKeyPairRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            Call(request.Request, request.Key)
                .Then(call =>
                    exchange.Module.KeyTokens.SealPair(
                        exchange.Caller,
                        call,
                        request.Token,
                        request.Context,
                        request.Spec,
                        request.Reveal ? exchange.Scratch : null
                    )
                )
                .Then(made => (Outcome<SealKeyPairReply>)new SealKeyPairReply(made.Ciphertext, exchange.Scratch.Written, made.PublicKey))
        );

    public static Outcome<OpenDataReply> Open(Exchange exchange, OpenDataRequest request)
    {
        var call = Call(request.Request, request.Key);
        return call.IsOk
            ? exchange
                .Module.KeyTokens.Open(exchange.Caller, call.Value, request.Token, request.Context, request.Ciphertext, exchange.Scratch)
                .With(new OpenDataReply(exchange.Scratch.Written))
            : call.Cause;
    }

    public static Outcome<ResealDataReply> Reseal(Exchange exchange, ResealDataRequest request) =>
        !KmsKeyId.TryParse(request.ToKey, out var to)
            ? BadCall
            : Call(request.Request, request.Key)
                .Then(call =>
                    exchange.Module.KeyTokens.Reseal(
                        exchange.Caller,
                        call,
                        request.Token,
                        request.Context,
                        request.Ciphertext,
                        to,
                        request.ToToken,
                        request.ToContext
                    )
                )
                .Then(made => (Outcome<ResealDataReply>)new ResealDataReply(made));

    public static Outcome<UseKeyTokenReply> Use(Exchange exchange, UseKeyTokenRequest request)
    {
        var call = Call(request.Request, request.Key);
        if (!call.IsOk)
        {
            return call.Cause;
        }

        if (request.Use is < (ulong)Hsm.Mechanisms.Use.Encrypt or > (ulong)Hsm.Mechanisms.Use.Decapsulate)
        {
            return BadUse;
        }

        return exchange
            .Module.KeyTokens.Use(
                exchange.Caller,
                call.Value,
                request.Token,
                (Hsm.Mechanisms.Use)request.Use,
                request.Algorithm,
                request.IsDigest,
                request.Data,
                request.Signature,
                exchange.Scratch
            )
            .With(new UseKeyTokenReply(exchange.Scratch.Written));
    }

    public static ValueTask<Outcome<BeginKeyImportReply>> BeginImportAsync(Exchange exchange, BeginKeyImportRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            Call(request.Request, request.Key)
                .Then(call => exchange.Module.KeyTokens.BeginImport(exchange.Caller, call, request.WrappingSpec))
                .Then(key => (Outcome<BeginKeyImportReply>)new BeginKeyImportReply(key.Token, key.PublicKey, (ulong)key.Until.ToUnixTimeSeconds()))
        );

    public static ValueTask<Outcome<FinishKeyImportReply>> FinishImportAsync(Exchange exchange, FinishKeyImportRequest request, CancellationToken cancel) =>
        ValueTask.FromResult(
            Call(request.Request, request.Key)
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
                .Then(made => (Outcome<FinishKeyImportReply>)new FinishKeyImportReply(made.Token, made.MaterialId, made.PublicKey))
        );

    public static async ValueTask<Outcome<ScheduleKeyEndReply>> ScheduleEndAsync(Exchange exchange, ScheduleKeyEndRequest request, CancellationToken cancel)
    {
        var call = Call(request.Request, request.Key);
        var ends = call.IsOk
            ? await exchange.Module.KeyTokens.ScheduleEndAsync(exchange.Caller, call.Value, (int)Math.Min(request.Days, int.MaxValue), cancel)
            : call.Cause;
        return ends.IsOk ? new ScheduleKeyEndReply((ulong)ends.Value.ToUnixTimeSeconds()) : ends.Cause;
    }

    public static async ValueTask<Outcome<CancelKeyEndReply>> CancelEndAsync(Exchange exchange, CancelKeyEndRequest request, CancellationToken cancel)
    {
        var call = Call(request.Request, request.Key);
        return call.IsOk ? (await exchange.Module.KeyTokens.CancelEndAsync(exchange.Caller, call.Value, cancel)).With(new CancelKeyEndReply()) : call.Cause;
    }

    public static async ValueTask<Outcome<SetKeyEndReply>> SetEndAsync(Exchange exchange, SetKeyEndRequest request, CancellationToken cancel)
    {
        var call = Call(request.Request, request.Key);
        return call.IsOk
            ? (
                await exchange.Module.KeyTokens.SetEndAsync(exchange.Caller, call.Value, (int)Math.Min(request.Days, int.MaxValue), request.Version, cancel)
            ).With(new SetKeyEndReply())
            : call.Cause;
    }

    public static Outcome<ListKeyEndsReply> ListEnds(Exchange exchange, ListKeyEndsRequest request)
    {
        var ends = exchange.Module.KeyTokens.ListEnds(exchange.Caller, request.After, KeyEndsInReply);
        return ends.IsOk ? new ListKeyEndsReply([.. ends.Value.Select(end => new WireKeyEnd(end.Key, end.IsEnding, end.Version))]) : ends.Cause;
    }

    public static Outcome<RenewKeyTokensReply> Renew(Exchange exchange, RenewKeyTokensRequest request)
    {
        var tokens = new List<(KmsKeyId, ReadOnlyMemory<byte>)>();
        foreach (var token in request.Tokens)
        {
            if (!KmsKeyId.TryParse(token.Key, out var key))
            {
                return BadCall;
            }

            tokens.Add((key, token.Token));
        }

        return exchange
            .Module.KeyTokens.Renew(exchange.Caller, tokens)
            .Then(renewed =>
                (Outcome<RenewKeyTokensReply>)
                    new RenewKeyTokensReply([
                        .. renewed.Select(token =>
                            token.IsOk ? new WireRenewedToken(token.Value, "") : new WireRenewedToken(ReadOnlyMemory<byte>.Empty, token.Cause.ToString())
                        ),
                    ])
            );
    }

    public static async ValueTask<Outcome<KeepTokensFromReply>> KeepFromAsync(Exchange exchange, KeepTokensFromRequest request, CancellationToken cancel) =>
        (await exchange.Module.KeyTokens.KeepFromAsync(exchange.Caller, request.Epoch, cancel)).Then(epoch =>
            (Outcome<KeepTokensFromReply>)new KeepTokensFromReply(epoch)
        );

    public static Outcome<KmsCall> Call(string request, string key) =>
        Guid.TryParseExact(request, "D", out var id) && KmsKeyId.TryParse(key, out var parsed) ? new KmsCall(id, parsed) : BadCall;
}
