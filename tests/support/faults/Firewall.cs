using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Strongroom.Faults;

/// <summary>
/// Cuts connections between processes of this machine as a pulled cable does: packets are lost, and nobody is told. A process is known by its group
/// (<see cref="InGroup"/>), so no other process of the machine notices.
/// Needs root and nft(8).
/// </summary>
internal sealed class Firewall : IDisposable
{
    /// <summary>The group of processes that were not given another one.</summary>
    public const int Root = 0;

    private readonly string _table = $"strongroom_{Guid.NewGuid():n}";

    public Firewall() => Nft($"add table inet {_table}; add chain inet {_table} lost {{ type filter hook output priority 0; }}");

    /// <summary>The prefix that runs a command in a group of its own.</summary>
    public static string[] InGroup(int group) => ["/usr/bin/setpriv", "--regid", group.ToString(CultureInfo.InvariantCulture), "--clear-groups", "--"];

    /// <summary>Drops the packets that a group sends to some addresses, including its acknowledgements of received packets.</summary>
    public void Cut(int group, params IEnumerable<IPEndPoint> places) =>
        Nft(string.Join("; ", places.Select(place => $"add rule inet {_table} lost meta skgid {group} ip daddr {place.Address} tcp dport {place.Port} drop")));

    /// <summary>Stops dropping packets.</summary>
    public void Mend() => Nft($"flush chain inet {_table} lost");

    public void Dispose() => Nft($"delete table inet {_table}");

    private static void Nft(string commands)
    {
        using var nft = Process.Start("nft", [commands]);
        nft.WaitForExit();
        Assert.Equal(0, nft.ExitCode);
    }
}
