using System.Net;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.Evidence.Gathering;

/// <summary>A present HSM of the cluster.</summary>
/// <param name="Info">Its own description. Null if it does not answer.</param>
/// <param name="ClockAhead">Whole seconds by which its clock is ahead of this machine's clock. Negative if it is behind.</param>
internal sealed record ObservedHsm(WireHsmPlace Place, GetClusterInfoReply? Info, long ClockAhead)
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(30);

    /// <summary>Returns a client for only this HSM, with the login of <paramref name="admin"/>.</summary>
    public HsmClient Connect(HsmClient admin) => admin.At(new IPEndPoint(IPAddress.Parse(Place.Address), (int)Place.Port), AnswerWithin);
}
