namespace Strongroom.Deployment.Machines;

/// <summary>What another machine's kernel says about a port. A kernel answers even if its programs are overloaded or hang.</summary>
public enum PortState
{
    /// <summary>The machine is off, or the network drops the packets.</summary>
    Unreachable,

    /// <summary>The machine is on, but no program listens.</summary>
    Closed,
    Open,
}
