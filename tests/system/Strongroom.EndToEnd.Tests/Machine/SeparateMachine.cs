namespace Strongroom.EndToEnd.Tests.Machine;

/// <summary>
/// A machine with a network and a folder /srv of its own, made of namespaces. The programs are on its PATH, as after an installation. Needs root.
/// </summary>
internal sealed class SeparateMachine : IDisposable
{
    // Each command has a mount namespace of its own (ip-netns(8)), so /srv is bound again. Its sockets are the same ones.
    private const string Shell = """mount --bind "$0" /srv && cd /srv && eval "$1" """;
    private readonly string _name;
    private readonly Scratch _disk = new();

    private SeparateMachine(string name, string address) => (_name, Address) = (name, address);

    public string Address { get; }

    /// <summary>Variables of each shell.</summary>
    public Dictionary<string, string> Environment { get; } =
        new()
        {
            ["PATH"] = $"{Path.Combine(Programs.Repository, "artifacts", "strongroom")}:/usr/sbin:/usr/bin:/sbin:/bin",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };

    /// <summary>Two machines, joined by a cable.</summary>
    public static (SeparateMachine First, SeparateMachine Second) CreateTwo()
    {
        var id = Guid.NewGuid().ToString("n")[..8];
        var (first, second) = (new SeparateMachine($"sr-{id}-1", "10.214.0.1"), new SeparateMachine($"sr-{id}-2", "10.214.0.2"));
        Ip("netns", "add", first._name);
        Ip("netns", "add", second._name);
        Ip("link", "add", "eth0", "netns", first._name, "type", "veth", "peer", "name", "eth0", "netns", second._name);
        first.Connect();
        second.Connect();
        return (first, second);
    }

    /// <summary>Path on the test's own machine of a file in /srv.</summary>
    public string this[string file] => _disk[file];

    /// <summary>Runs a line of shell in /srv, with the lines on standard input.</summary>
    public Finished Run(string command, params string[] lines) =>
        Programs.Run("ip", InShell(command), Environment, string.Concat(lines.Select(line => line + "\n")));

    /// <summary>The arguments of ip(8) that run a line of shell there.</summary>
    public string[] InShell(string command) => ["netns", "exec", _name, "bash", "-c", Shell, _disk.Folder, command];

    public void Dispose()
    {
        Ip("netns", "delete", _name);
        _disk.Dispose();
    }

    private void Connect()
    {
        Ip("-n", _name, "address", "add", $"{Address}/30", "dev", "eth0");
        Ip("-n", _name, "link", "set", "eth0", "up");
        Ip("-n", _name, "link", "set", "lo", "up");
    }

    private static void Ip(params string[] arguments) => Programs.Run("ip", arguments).MustSucceed();
}
