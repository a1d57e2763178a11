using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Strongroom.Deployment.Machines;

/// <summary>One TCP handshake with another machine. The kernels measure it, so the load on the two machines does not count.</summary>
/// <param name="Time">Null if a packet was lost and had to be repeated.</param>
internal sealed record RoundTrip(TimeSpan? Time)
{
    /// <summary>The longest round trip between two machines that is tested.</summary>
    public static readonly TimeSpan MaxTested = TimeSpan.FromMilliseconds(80);

    // IPPROTO_TCP and TCP_INFO, and the offsets of tcpi_rtt and tcpi_total_retrans in struct tcp_info.
    private const int Tcp = 6;
    private const int TcpInfo = 11;
    private const int RoundTripOffset = 68;
    private const int RetransmitsOffset = 100;

    public static string WhenTooFar => $"Up to {FormatTime(MaxTested)} are tested. Expect slow changes, or move the machines closer together.";

    /// <returns>Null if the machine does not answer.</returns>
    public static async Task<RoundTrip?> MeasureAsync(string address, CancellationToken cancel)
    {
        var place = new IPEndPoint(IPAddress.Parse(address), MachinePort.Port);
        using var socket = new Socket(place.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (await MachinePort.KnockAsync(socket, place, cancel) != PortState.Open)
        {
            return null;
        }

        var info = new byte[RetransmitsOffset + sizeof(uint)];
        socket.GetRawSocketOption(Tcp, TcpInfo, info);
        var hasLostPacket = BitConverter.ToUInt32(info, RetransmitsOffset) > 0;
        return new(hasLostPacket ? null : TimeSpan.FromMicroseconds(BitConverter.ToUInt32(info, RoundTripOffset)));
    }

    /// <summary>Returns a clause with the distance to each of these machines that answers, or null if none does.</summary>
    public static async Task<(string Text, bool IsTooFar)?> DescribeAsync(IEnumerable<Machine> others, CancellationToken cancel)
    {
        var measured = await Task.WhenAll(others.Select(async other => (other.Name, Time: await FindShortestAsync(other.Address, cancel))));
        var answered = Array.FindAll(measured, trip => trip.Time is not null);
        var text = $"a round trip takes {string.Join(" and ", answered.Select(trip => $"{FormatTime(trip.Time!.Value)} to {trip.Name}"))}";

        // The margin of 25 % lets a link with exactly the tested delay pass.
        return answered is [] ? null : (text, answered.Any(trip => trip.Time > MaxTested * 1.25));
    }

    public static string FormatTime(TimeSpan time) =>
        time.TotalMilliseconds.ToString(time.TotalMilliseconds < 10 ? "0.0 ms" : "#,0 ms", CultureInfo.InvariantCulture);

    // Returns the shortest of three round trips, or null if none could be measured.
    private static async Task<TimeSpan?> FindShortestAsync(string address, CancellationToken cancel)
    {
        var trips = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => MeasureAsync(address, cancel)));
        return trips.Min(trip => trip?.Time);
    }
}
