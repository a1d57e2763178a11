using System.Runtime.InteropServices;
using Strongroom.Files;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;

namespace Strongroom.HsmHost.Protocol;

internal static class Objects
{
    public static async ValueTask<Outcome<CreateObjectReply>> CreateAsync(Exchange exchange, CreateObjectRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Objects.CreateAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            Templates.FromWire(request.Template),
            cancel
        );
        return created.Map(handle => new CreateObjectReply(handle.Value));
    }

    public static async ValueTask<Outcome<CopyObjectReply>> CopyAsync(Exchange exchange, CopyObjectRequest request, CancellationToken cancel)
    {
        var created = await exchange.Module.Objects.CopyAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            new ObjectHandle(request.Handle),
            Templates.FromWire(request.Template),
            cancel
        );
        return created.Map(handle => new CopyObjectReply(handle.Value));
    }

    public static async ValueTask<Outcome<CancelCreationReply>> CancelCreationAsync(Exchange exchange, CancelCreationRequest request, CancellationToken cancel)
    {
        var cancelled = await exchange.Module.Objects.CancelAsync(exchange.Caller, new CreationNumber(request.Creation), cancel);
        return cancelled.Map(handle => new CancelCreationReply(handle == ObjectHandle.None ? null : handle.Value));
    }

    public static ValueTask<Outcome> DestroyAsync(Exchange exchange, DestroyObjectRequest request, CancellationToken cancel) =>
        exchange.Module.Objects.DestroyAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new CreationNumber(request.Creation),
            new ObjectHandle(request.Handle),
            cancel
        );

    public static Outcome<GetAttributesReply> GetAttributes(Exchange exchange, GetAttributesRequest request)
    {
        // AttributeType is an enum based on ulong, so the numbers can be converted directly.
        var types = MemoryMarshal.Cast<ulong, AttributeType>(request.Types.AsSpan());
        var read = exchange.Module.Objects.GetAttributes(exchange.Caller, new SessionId(request.Session), new ObjectHandle(request.Handle), types);
        if (!read.IsOk)
        {
            return read.Cause;
        }

        exchange.ClearAfterwards(read.Value.Where(reading => reading.IsSecret).Select(secret => secret.Value!.Value));
        return new GetAttributesReply(Templates.ToWire(read.Value));
    }

    public static Outcome<PrefetchAttributesReply> Prefetch(Exchange exchange, PrefetchAttributesRequest request)
    {
        var validFor = (ulong)Math.Max(0, exchange.Module.CurrentFor.TotalMilliseconds);
        var types = Array.ConvertAll(request.Types, type => (AttributeType)type);
        var read = exchange.Module.Objects.Prefetch(exchange.Caller, new SessionId(request.Session), request.Handles, types);
        return read.IsOk
            ? new PrefetchAttributesReply([.. read.Value.Select(item => new WireFoundKey(item.Handle.Value, Templates.ToWire(item.Attributes)))], validFor)
            : read.Cause;
    }

    public static ValueTask<Outcome> SetAttributesAsync(Exchange exchange, SetAttributesRequest request, CancellationToken cancel) =>
        exchange.Module.Objects.SetAttributesAsync(
            exchange.Caller,
            new SessionId(request.Session),
            new ObjectHandle(request.Handle),
            Templates.FromWire(request.Template),
            cancel,
            exchange.Head.Id
        );

    public static Outcome<FindObjectsReply> Find(Exchange exchange, FindObjectsRequest request)
    {
        var found = exchange.Module.Objects.Find(
            exchange.Caller,
            new SessionId(request.Session),
            Templates.FromWire(request.Template),
            new ObjectHandle(request.After),
            (int)Math.Clamp(request.Limit, 1, ClusterLimits.MaxSearchPage),
            request.KeyTypes.Length > 0 ? Array.ConvertAll(request.KeyTypes, type => (KeyType)type) : null
        );
        return found.Map(page => new FindObjectsReply([.. page.Handles.Select(handle => handle.Value)], page.More));
    }

    public static Outcome<GetObjectSizeReply> GetSize(Exchange exchange, GetObjectSizeRequest request)
    {
        var size = exchange.Module.Objects.GetSize(exchange.Caller, new SessionId(request.Session), new ObjectHandle(request.Handle));
        return size.IsOk ? new GetObjectSizeReply(size.Value) : size.Cause;
    }
}
