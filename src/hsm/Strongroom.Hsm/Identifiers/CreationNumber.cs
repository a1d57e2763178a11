namespace Strongroom.Hsm.Identifiers;

/// <summary>
/// The number that an instance gives to a creation, change or destruction. If a request with the same number arrives again within 10
/// minutes, on any HSM of the cluster, it gets the answer of the first request.
/// </summary>
public readonly record struct CreationNumber(ulong Value)
{
    private const ulong ChangeBit = 1UL << 63;

    /// <summary>The number of a change, derived from the id of its request. Changes and creations have separate ranges.</summary>
    internal static CreationNumber OfChange(ulong request) => new(request | ChangeBit);

    /// <summary>Identifies the change that replaced a user's generation. Request ids never set bit 62.</summary>
    internal static CreationNumber OfGeneration(ulong generation) => OfChange(generation | (1UL << 62));
}
