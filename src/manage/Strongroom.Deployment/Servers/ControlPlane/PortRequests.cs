using Strongroom.Metrics;

namespace Strongroom.Deployment.Servers.ControlPlane;

/// <summary>All that the listener on the port for other machines can ask of the control plane. It gets no right that a client of that port lacks.</summary>
internal static class PortRequests
{
    public static ControlRequest<PortCall, PortReply> Call { get; } = new(nameof(Call));

    public static ControlRequest<LimitUse, bool> NoteLimit { get; } = new(nameof(NoteLimit));
}

/// <param name="MachineName">The query's parameter "machine".</param>
/// <param name="From">The client's IP address.</param>
/// <param name="Body">Empty if it is missing or too long.</param>
internal sealed record PortCall(string? Path, string? MachineName, string From, byte[] Body);

internal sealed record PortReply(int Status, byte[] Body);
