using System.Text;
using Strongroom.Hsm.Audit;

namespace Strongroom.HsmHost.Protocol;

/// <summary>A function of the protocol. It reads the fields of a request, calls the handler, and writes the reply.</summary>
internal abstract class ServedFunction
{
    public abstract Function Function { get; }

    /// <summary>
    /// Whether the function writes to the store, hashes a password, or computes for long. Then it runs outside the reading loop, on a copy
    /// of its frame. So does a function whose lost reply clients fetch.
    /// </summary>
    public virtual bool IsDeferred => Repeats.IsLostReplyFetched(Function);

    /// <summary>Whether the function is also served while this HSM can't read the store.</summary>
    public bool WorksWithoutStore { get; private set; }

    /// <summary>Whether the function is served if reading the store fails, as long as this HSM's view is still valid.</summary>
    public bool IsListing { get; private set; }

    /// <summary>Returns the maximum length of the reply, or 0 if this function's replies are always short.</summary>
    /// <remarks>After any other result, call <see cref="Exchange.Start"/> again: the fields were consumed.</remarks>
    /// <exception cref="WireFormatException">The fields do not belong to this function.</exception>
    public virtual int GetMaxReplyBytes(Exchange request) => 0;

    /// <summary>Whether the request generates an RSA key pair. The caller must start the exchange again before it serves the request.</summary>
    public virtual bool GeneratesRsa(Exchange request) => false;

    /// <summary>Returns null if the reply is not kept. The caller must start the exchange again before it serves the request.</summary>
    public abstract Keeping? KeepingOf(Exchange exchange);

    /// <exception cref="WireFormatException">The fields do not belong to this function.</exception>
    public abstract ValueTask ServeAsync(Exchange exchange, CancellationToken stopping);

    /// <summary>Allows this function while the store is unreadable. Use it for public diagnostic information.</summary>
    public ServedFunction EvenWithoutStore()
    {
        WorksWithoutStore = true;
        return this;
    }

    /// <summary>Creates a function that runs on the reading loop and answers at once.</summary>
    /// <param name="defers">Returns true to answer later, because the store must be read or the work is slow.</param>
    public static ServedFunction Immediate<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler, Func<Exchange, TRequest, bool>? defers = null)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => new ImmediateFunction<TRequest, TReply>(handler, defers);

    /// <summary>Creates a function that first tries to read the store, to show changes made at other HSMs.</summary>
    public static ServedFunction Listing<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        var function = Immediate(handler, (exchange, _) => exchange.DeferUntilCaughtUp());
        function.IsListing = true;
        return function;
    }

    /// <summary>Creates a function that answers at once if the reply is short. A long reply waits until there is memory quota for it.</summary>
    public static ServedFunction WithLongReply<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler, Func<TRequest, int> replyBytes)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => new RoomyFunction<TRequest, TReply>(handler, replyBytes);

    /// <summary>Creates a function that runs outside the reading loop and answers later.</summary>
    public static ServedFunction Deferred<TRequest, TReply>(
        Func<Exchange, TRequest, CancellationToken, ValueTask<Outcome<TReply>>> handler,
        Func<TRequest, bool>? generatesRsa = null
    )
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> => new DeferredFunction<TRequest, TReply>(handler, generatesRsa);

    /// <summary>Creates a function that runs outside the reading loop, for a slow synchronous handler.</summary>
    public static ServedFunction Deferred<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler, Func<TRequest, bool>? generatesRsa = null)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply> =>
        new DeferredFunction<TRequest, TReply>((exchange, request, _) => ValueTask.FromResult(handler(exchange, request)), generatesRsa);

    /// <summary>Creates a function that runs outside the reading loop, and whose reply has no fields.</summary>
    public static ServedFunction Deferred<TRequest, TReply>(Func<Exchange, TRequest, CancellationToken, ValueTask<Outcome>> handler)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : struct, IWireFields<TReply> =>
        new DeferredFunction<TRequest, TReply>(
            async (exchange, request, cancel) => (await handler(exchange, request, cancel)).With(default(TReply)),
            generatesRsa: null
        );

    // Reserves space in the audit log before a handler runs, because handlers log afterwards. Null if the log is full.
    private EventRoom? ReserveAuditRoom(Exchange exchange, int textBytes = 0) =>
        RoomClaims.Of(this) is { } claim ? exchange.Module.Audit.Reserve(claim, exchange.Caller, textBytes) : EventRoom.Unneeded;

    private class ImmediateFunction<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler, Func<Exchange, TRequest, bool>? defers = null)
        : ServedFunction
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        private readonly Func<Exchange, TRequest, Keeping?>? _keeping = Repeats.RuleOf<TRequest>(TRequest.Function);

        public override Function Function => TRequest.Function;

        public override Keeping? KeepingOf(Exchange exchange) => _keeping?.Invoke(exchange, exchange.Reader.Fields<TRequest>());

        public override ValueTask ServeAsync(Exchange exchange, CancellationToken stopping)
        {
            var request = exchange.Reader.Fields<TRequest>();
            if (defers is not null && defers(exchange, request))
            {
                return ValueTask.CompletedTask; // The request is served again outside the reading loop.
            }

            // No reply is kept here if the function has no such rule, or if DeferredRequests keeps it.
            if (_keeping?.Invoke(exchange, request) is not { } keeping || IsDeferred)
            {
                Answer(exchange, request);
            }
            else if (Repeats.TryBegin(exchange, keeping))
            {
                AnswerAndKeep(exchange, request);
            }
            else if (!exchange.TryLeaveLoop()) // A repetition must wait, which it can do only outside the reading loop.
            {
                return AnswerRepetitionAsync(exchange, request, keeping, stopping);
            }

            return ValueTask.CompletedTask;
        }

        private async ValueTask AnswerRepetitionAsync(Exchange exchange, TRequest request, Keeping keeping, CancellationToken stopping)
        {
            if (await Repeats.BeginAsync(exchange, keeping, stopping))
            {
                AnswerAndKeep(exchange, request);
            }
        }

        private void AnswerAndKeep(Exchange exchange, in TRequest request)
        {
            try
            {
                Answer(exchange, request);
            }
            finally
            {
                Repeats.End(exchange);
            }
        }

        private void Answer(Exchange exchange, in TRequest request)
        {
            // While the audit log has room, skip the reservation and its lock. The log's reserve is enough for these
            // handlers: they never wait, so each thread runs at most one.
            if (exchange.Module.Audit.Admits)
            {
                exchange.Answer(handler(exchange, request));
                return;
            }

            using var room = ReserveAuditRoom(exchange);
            exchange.Answer(room is null ? Refusals.AuditFull : handler(exchange, request));
        }
    }

    private sealed class RoomyFunction<TRequest, TReply>(Func<Exchange, TRequest, Outcome<TReply>> handler, Func<TRequest, int> replyBytes)
        : ImmediateFunction<TRequest, TReply>(handler)
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        public override int GetMaxReplyBytes(Exchange request) => replyBytes(request.Reader.Fields<TRequest>());
    }

    private sealed class DeferredFunction<TRequest, TReply>(
        Func<Exchange, TRequest, CancellationToken, ValueTask<Outcome<TReply>>> handler,
        Func<TRequest, bool>? generatesRsa
    ) : ServedFunction
        where TRequest : IWireRequest<TRequest, TReply>
        where TReply : IWireFields<TReply>
    {
        private readonly Func<Exchange, TRequest, Keeping?>? _keeping = Repeats.RuleOf<TRequest>(TRequest.Function);

        public override Function Function => TRequest.Function;

        public override Keeping? KeepingOf(Exchange exchange) => _keeping?.Invoke(exchange, exchange.Reader.Fields<TRequest>());

        public override bool IsDeferred => true;

        public override bool GeneratesRsa(Exchange request) => generatesRsa?.Invoke(request.Reader.Fields<TRequest>()) == true;

        public override async ValueTask ServeAsync(Exchange exchange, CancellationToken stopping)
        {
            var request = exchange.Reader.Fields<TRequest>();
            var eventTextBytes = request is PermitRightsRequest rights ? Encoding.UTF8.GetByteCount(rights.Act) : 0;
            using var room = ReserveAuditRoom(exchange, eventTextBytes);
            exchange.Answer(room is null ? Refusals.AuditFull : await handler(exchange, request, stopping));
        }
    }
}
