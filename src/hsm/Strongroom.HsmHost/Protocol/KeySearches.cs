using System.Runtime.InteropServices;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Objects;

namespace Strongroom.HsmHost.Protocol;

/// <summary>Key searches. They run outside the reading loop, because counting examines every visible key.</summary>
internal static class KeySearches
{
    public static Outcome<SearchKeysReply> Search(Exchange exchange, SearchKeysRequest request)
    {
        // AttributeType and QueryOperator are enums based on ulong, so the numbers can be converted directly.
        var types = MemoryMarshal.Cast<ulong, AttributeType>(request.Types.AsSpan());
        var query = Array.ConvertAll(request.Query, term => new QueryTerm(
            (Hsm.Objects.QueryOperator)term.Operator,
            (AttributeType)(term.Type ?? ulong.MaxValue),
            term.Value ?? default
        ));
        var found = exchange.Module.Objects.SearchKeys(
            exchange.Caller,
            new SessionId(request.Session),
            query,
            new ObjectHandle(request.After),
            (int)Math.Min(request.Skip, int.MaxValue),
            (int)Math.Min(request.Limit, int.MaxValue),
            request.Count,
            types
        );
        return found.Map(page => new SearchKeysReply(
            (ulong)page.Total,
            [.. page.Keys.Select(key => new WireFoundKey(key.Handle.Value, Templates.ToWire(key.Attributes)))],
            page.More
        ));
    }
}
