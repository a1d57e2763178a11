using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>A request and its reply. The reading loop reuses one object, and each other request has its own.</summary>
internal sealed class Exchange(Peer peer, IBufferWriter<byte> output)
{
    private static readonly Cause Failed = new(Rv.GeneralError, "the HSM failed while it served the request; its log has the cause");

    // A writer keeps a buffer as long as its longest frame. One for each connection would use memory outside FrameMemoryQuota.
    [ThreadStatic]
    private static FrameWriter? _writerOfThread;

    private readonly List<ReadOnlyMemory<byte>> _secrets = [];

    public Peer Peer { get; } = peer;

    public Module Module => Peer.Module;

    /// <summary>The application's instance. Throws an exception before Attach.</summary>
    public CallingInstance Caller => Peer.Caller ?? throw new WireFormatException($"{Head.Function} before Attach");

    public FrameReader Reader { get; } = new();

    /// <summary>A buffer for the module's output, whose length is not known in advance. It is cleared after each request.</summary>
    public FrameBuffer Scratch { get; } = new();

    public RequestHead Head { get; private set; }

    public IBufferWriter<byte> Output => output;

    /// <summary>The unsent replies in <see cref="Output"/>.</summary>
    public ReadOnlyMemory<byte> Written => output is CleanBuffer clean ? clean.Written : ((FrameBuffer)output).Written;

    /// <summary>Set by <see cref="Repeats"/> while a request runs whose reply is kept. Start is the reply's offset in <see cref="Written"/>.</summary>
    public (KeptReply Reply, int Start)? Kept { get; set; }

    /// <summary>Whether this HSM has read the store since the request arrived. If so, an object that it does not know does not exist.</summary>
    public bool HasCaughtUp { get; set; }

    /// <summary>Whether the function has not answered, because the HSM must read the store first.</summary>
    public bool MustCatchUp { get; private set; }

    /// <summary>Whether the request already runs where it may compute for long.</summary>
    public bool MayCompute { get; set; }

    /// <summary>Not null if the function has not answered, because it must run on the <see cref="ComputePool"/>. It identifies the key.</summary>
    public ulong? SlowKey { get; private set; }

    private FrameWriter Writer
    {
        get
        {
            var writer = _writerOfThread ??= new();
            writer.Version = Peer.Version;
            return writer;
        }
    }

    /// <exception cref="WireFormatException">The frame is not a request.</exception>
    public void Start(ReadOnlyMemory<byte> frame)
    {
        Reader.Version = Peer.Version;
        Head = Reader.Request(frame);
        MustCatchUp = false;
        SlowKey = null;
    }

    /// <exception cref="WireFormatException">The client has not proved its instance key yet.</exception>
    public void RequireAttached() => _ = Caller; // The getter throws.

    /// <summary>Defers a search until the store is read, if other HSMs may have added matches.</summary>
    /// <returns>Whether the search is deferred.</returns>
    public bool DeferUntilCaughtUp() => MustCatchUp = !HasCaughtUp && Module.HasOtherHsms;

    /// <summary>Defers the request until the store is read, if another HSM may have just created its objects.</summary>
    /// <returns>Whether the request is deferred.</returns>
    public bool DeferIfUnknown(params ReadOnlySpan<ulong> handles) => MustCatchUp = !HasCaughtUp && Module.MayLackObjects(handles);

    /// <summary>Defers a request that must wait, so that it does not block the connection's reading loop.</summary>
    /// <returns>False if the request already runs outside that loop.</returns>
    public bool TryLeaveLoop() => MustCatchUp = !HasCaughtUp;

    /// <summary>Defers the request to the <see cref="ComputePool"/> if its key is slow.</summary>
    /// <returns>Whether the request is deferred.</returns>
    public bool DeferIfSlow(ulong key)
    {
        SlowKey = !MayCompute && Module.Crypto.IsSlow(Caller, new ObjectHandle(key)) ? key : null;
        return SlowKey is not null;
    }

    /// <summary>Defers a use of an asymmetric KMS key to the <see cref="ComputePool"/>.</summary>
    /// <returns>False if the request already runs there.</returns>
    public bool DeferIfSlow(string kmsKey)
    {
        SlowKey = MayCompute ? null : (ulong)kmsKey.GetHashCode(StringComparison.Ordinal); // Only selects a queue.
        return SlowKey is not null;
    }

    /// <summary>Adds parts of the reply that must be cleared after the reply is written.</summary>
    public void ClearAfterwards(IEnumerable<ReadOnlyMemory<byte>> secrets) => _secrets.AddRange(secrets);

    public void Answer<TReply>(in Outcome<TReply> outcome)
        where TReply : IWireFields<TReply>
    {
        var position = Module.Shown;
        if (outcome.IsOk)
        {
            Writer.Reply(output, Head.Id, position.Epoch, position.Sequence, outcome.Value);
        }
        else
        {
            Refuse(outcome.Cause, position);
        }

        Scratch.Wipe();
        foreach (var secret in _secrets)
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(secret).Span);
        }

        _secrets.Clear();
    }

    public void Refuse(Cause cause) => Refuse(cause, Module.Shown);

    public void RefuseAfterFailure() => Refuse(Failed);

    private void Refuse(Cause cause, Position position)
    {
        Peer.Hsm.Counters.CountRefusal();
        cause = Peer.Hsm.Redirection.Apply(cause, Head.Function, Peer.Caller, Head.Id);
        var explained = Peer.Caller is { } caller ? Module.Logins.Explain(caller, cause) : cause;
        Writer.Refusal(output, Head.Id, (ulong)cause.Rv, position.Epoch, position.Sequence, explained.ToString(), (RefusalCode)explained.Code);
    }
}
