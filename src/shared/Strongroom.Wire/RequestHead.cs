namespace Strongroom.Wire;

/// <summary>The items that every request starts with.</summary>
/// <param name="Id">chosen by the client; the reply has the same id</param>
/// <param name="Function">the requested function; the number may be unknown to the schema</param>
/// <param name="Epoch">the highest epoch that the client has seen</param>
/// <param name="Sequence">the highest sequence that the client has seen in that epoch</param>
public readonly record struct RequestHead(ulong Id, Function Function, ulong Epoch, ulong Sequence);
