using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Requests;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Functions that use keys. They must be fast.</summary>
internal static class Operations
{
    public const ulong MaxRandomBytes = ProtocolLimits.Data;

    public static readonly Cause UnknownUse = new(Rv.ArgumentsBad, "there is no such use of a key");
    private static readonly Cause NoRequestId = new(Rv.ArgumentsBad, "the request's id is not a UUID");
    private static readonly Cause TooMuchRandom = new(Rv.ArgumentsBad, "at most 1048576 random bytes can be generated at once");

    public static Outcome<PrepareReply> Prepare(Exchange exchange, PrepareRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        var mechanism = Templates.FromWire(request.Mechanism);
        var verdict = exchange.Module.Crypto.Prepare(exchange.Caller, new SessionId(request.Session), use, mechanism, new ObjectHandle(request.Key));
        if (!verdict.IsOk)
        {
            return verdict.Cause;
        }

        var (output, multipart, resends, cacheable, keyVersion) = verdict.Value;
        return new PrepareReply((ulong)output.Fixed, (ulong)output.Add, (ulong)output.Block, (ulong)output.MaxInput, multipart, cacheable, keyVersion, resends);
    }

    public static Outcome<PerformReply> Perform(Exchange exchange, PerformRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        var generatedIv = exchange.Module.Crypto.Perform(
            exchange.Caller,
            new SessionId(request.Session),
            use,
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.Key),
            request.Data.Span,
            request.Signature.GetValueOrDefault().Span,
            exchange.Scratch
        );
        return generatedIv.IsOk ? new PerformReply(exchange.Scratch.Written, generatedIv.Value.Bytes) : generatedIv.Cause;
    }

    public static Outcome<PerformForReply> PerformFor(Exchange exchange, PerformForRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        if (!Guid.TryParseExact(request.Request, "D", out var requestId))
        {
            return NoRequestId;
        }

        var generatedIv = exchange.Module.Crypto.Perform(
            exchange.Caller,
            new SessionId(request.Session),
            use,
            Templates.FromWire(request.Mechanism),
            new ObjectHandle(request.Key),
            request.Data.Span,
            signature: default,
            exchange.Scratch,
            requestId
        );
        return generatedIv.IsOk ? new PerformForReply(exchange.Scratch.Written, generatedIv.Value.Bytes) : generatedIv.Cause;
    }

    public static Outcome<BeginReply> Begin(Exchange exchange, BeginRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        var mechanism = Templates.FromWire(request.Mechanism);
        var generatedIv = exchange.Module.Crypto.Begin(exchange.Caller, new SessionId(request.Session), use, mechanism, new ObjectHandle(request.Key));
        return generatedIv.IsOk ? new BeginReply(generatedIv.Value.Bytes) : generatedIv.Cause;
    }

    public static Outcome<UpdateReply> Update(Exchange exchange, UpdateRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        var key = new ObjectHandle(request.Key ?? 0);
        var done = exchange.Module.Crypto.Update(exchange.Caller, new SessionId(request.Session), use, request.Data.Span, key, exchange.Scratch);
        return done.With(new UpdateReply(exchange.Scratch.Written));
    }

    public static Outcome<FinishReply> Finish(Exchange exchange, FinishRequest request)
    {
        if (!TryParseUse(request.Use, out var use))
        {
            return UnknownUse;
        }

        var signature = request.Signature.GetValueOrDefault().Span;
        var continues = exchange.Module.Crypto.FinishPass(exchange.Caller, new SessionId(request.Session), use, signature, exchange.Scratch);
        return continues.IsOk ? new FinishReply(exchange.Scratch.Written, continues.Value) : continues.Cause;
    }

    /// <summary>Returns the handle of the key that the finishing operation uses, or 0 if there is none.</summary>
    public static ulong KeyOf(Exchange exchange, FinishRequest request) =>
        TryParseUse(request.Use, out var use) ? CryptoRequests.KeyOfOperation(exchange.Caller, new SessionId(request.Session), use).Value : 0;

    public static Outcome<CancelReply> Cancel(Exchange exchange, CancelRequest request) =>
        TryParseUse(request.Use, out var use)
            ? exchange.Module.Crypto.Cancel(exchange.Caller, new SessionId(request.Session), use).With(new CancelReply())
            : UnknownUse;

    public static Outcome<GenerateRandomReply> GenerateRandom(Exchange exchange, GenerateRandomRequest request) =>
        request.Length <= MaxRandomBytes
            ? exchange
                .Module.Crypto.GenerateRandom(exchange.Caller, (int)request.Length, exchange.Scratch)
                .With(new GenerateRandomReply(exchange.Scratch.Written))
            : TooMuchRandom;

    public static Outcome<SeedRandomReply> SeedRandom(Exchange exchange, SeedRandomRequest request) =>
        exchange.Module.Crypto.SeedRandom(exchange.Caller, request.Seed.Span).With(new SeedRandomReply());

    public static bool TryParseUse(ulong number, out Hsm.Mechanisms.Use use)
    {
        use = (Hsm.Mechanisms.Use)number;
        return number is >= (ulong)Hsm.Mechanisms.Use.Encrypt and <= (ulong)Hsm.Mechanisms.Use.Decapsulate;
    }
}
