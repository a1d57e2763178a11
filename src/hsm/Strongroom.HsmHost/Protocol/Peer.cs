using Strongroom.Hsm;
using Strongroom.Hsm.Cluster;
using Strongroom.Hsm.Identifiers;
using Strongroom.Hsm.Sessions;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The two sides of a connection: this HSM, and the application's instance after it has proved its key.</summary>
internal sealed class Peer(ServingHsm hsm, ClientSocket socket)
{
    public Module Module => hsm.Module;

    public ServingHsm Hsm => hsm;

    /// <summary>The address of the client, for the log.</summary>
    public string Address { get; } = socket.Address.ToString();

    /// <summary>The same address without the port, for the audit log.</summary>
    public string Host { get; } = socket.Address.Address.ToString();

    /// <summary>Only functions that run on the reading loop can use the socket.</summary>
    public ClientSocket Socket => socket;

    /// <summary>Cancelled when the connection has closed. Any thread can use it.</summary>
    public CancellationToken Closed => socket.Closed;

    public bool HasAskedForLocalSocket { get; set; }

    /// <summary>Whether the HSM has agreed to move the connection to its local socket.</summary>
    public bool HasMoved { get; set; }

    /// <summary>The trust anchor under which the client's certificate is valid. Null if the client presented no valid certificate.</summary>
    public ClientTrustAnchor? ClientAnchor { get; set; }

    /// <summary>The version of the protocol on this connection. The oldest one until Hello sets it.</summary>
    public ulong Version { get; set; } = ProtocolLimits.Versions[0];

    /// <summary>The public key that the instance claims to have. Set by Hello.</summary>
    public InstanceKey? ClaimedKey { get; set; }

    /// <summary>The challenge that the instance must sign. Null before Hello, and after the instance has answered.</summary>
    public byte[]? Challenge { get; set; }

    /// <summary>The instance, after it has proved its key. The reading loop sets it before it reads any later request.</summary>
    public CallingInstance? Caller { get; set; }

    /// <summary>A handler sets this to end the connection after its reply. It contains the reason.</summary>
    public string? EndReason { get; set; }
}
