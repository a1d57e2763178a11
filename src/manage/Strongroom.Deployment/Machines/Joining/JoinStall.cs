namespace Strongroom.Deployment.Machines.Joining;

/// <summary>Why a join has made no progress, and what the operator can do.</summary>
internal sealed record JoinStall(string Cause, string Step)
{
    private const int MaxQuoted = 500;

    private static readonly string CheckNetwork = $"Check that the port {Ports.EtcdPeer} is open between all machines, in both directions.";

    // Texts of etcd and of Go's libraries. The first row that fits a line counts.
    private static readonly (string[] Signs, string Cause, string Step)[] KnownCauses =
    [
        (["no space left on device"], "has no disk space", "Make room on this machine's disk."),
        (["address already in use"], "can't open its ports", "Stop the other etcd on this machine: `systemctl disable --now etcd`."),
        (
            ["x509:", "tls: bad certificate", "tls: unknown certificate"],
            "fails its TLS handshakes, because a certificate is refused",
            "Check that the machines reach each other from their own addresses, without NAT or a proxy."
        ),
        (
            ["handshake timeout"],
            "does not finish its TLS handshakes in time",
            "Give this machine more processor time, and check the network for lost packets and a wrong MTU."
        ),
        (["connection refused", "no route to host", "network is unreachable"], "can't connect to the other members", CheckNetwork),
        (
            ["i/o timeout", "context deadline exceeded", "Client.Timeout"],
            "does not finish its connections or TLS handshakes in time",
            $"{CheckNetwork} If it is, give this machine more processor time."
        ),
        (["slow fdatasync"], "writes too slowly", "Give this machine a faster disk."),
    ];

    /// <summary>The join waits for another machine, or for an answer.</summary>
    public static JoinStall OfCluster(string waitsFor) =>
        new($"{waitsFor.TrimEnd('.')}.", "Run `strongroom status` on the inviting machine, and correct what it reports.");

    /// <summary>The join waits for this machine's member of etcd.</summary>
    /// <param name="log">The end of the member's log. The newest line with a known cause counts.</param>
    public static JoinStall OfMember(string[] log)
    {
        foreach (var line in Enumerable.Reverse(log))
        {
            foreach (var (signs, cause, step) in KnownCauses)
            {
                if (signs.Any(sign => line.Contains(sign, StringComparison.Ordinal)))
                {
                    return new($"its member of etcd {cause}.{Quote(line)}", step);
                }
            }
        }

        var lastLine = log is [.., var last] ? Quote(last) : "";
        return new($"its member of etcd has not copied the store in time.{lastLine}", $"{CheckNetwork} Also check this machine's load.");
    }

    private static string Quote(string line) => $" etcd has logged:\n{line[..Math.Min(line.Length, MaxQuoted)]}";
}
