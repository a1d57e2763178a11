using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Strongroom.Faults;

/// <summary>Real members of etcd on loopback, with TLS and client certificates, in a temporary folder.</summary>
internal sealed class EtcdServers : IAsyncDisposable
{
    private const string Filler = "filler";
    private const int FirstClientPort = 2379;
    private const int FirstPeerPort = 2479;

    // An address of their own, so that no other process has the ports, even while a member is down.
    private readonly IPAddress _address = new([127, .. RandomNumberGenerator.GetBytes(2), (byte)RandomNumberGenerator.GetInt32(2, 255)]);
    private readonly string _folder = Directory.CreateTempSubdirectory("sr-etcd-").FullName;
    private readonly int _firstGroup;
    private readonly string[] _options;
    private readonly Process?[] _processes;

    private EtcdServers(int members, int firstGroup, string[] options)
    {
        Certificates = new(File("certificates"), _address);
        (_firstGroup, _options, _processes) = (firstGroup, options, new Process?[members]);
    }

    public EtcdCertificates Certificates { get; }

    public IReadOnlyList<string> Addresses => [.. _processes.Select((_, i) => $"{_address}:{FirstClientPort + i}")];

    /// <summary>Where the members talk to each other.</summary>
    public IEnumerable<IPEndPoint> Peers => _processes.Select((_, i) => new IPEndPoint(_address, FirstPeerPort + i));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string InitialCluster => string.Join(',', Peers.Select((peer, i) => $"m{i}=https://{peer}"));

    public static Task<EtcdServers> StartAsync(int members, params string[] options) => StartAsync(members, Firewall.Root, options);

    /// <summary>Starts the members with options of etcd.</summary>
    /// <param name="members">how many</param>
    /// <param name="firstGroup">the first member's group for the <see cref="Firewall"/>; the next one has the next number</param>
    /// <param name="options">of each of them</param>
    public static async Task<EtcdServers> StartAsync(int members, int firstGroup, params string[] options)
    {
        SystemTests.Require(Needs.Etcd);
        var servers = new EtcdServers(members, firstGroup, options);
        try
        {
            for (var i = 0; i < members; i++)
            {
                servers.Start(i);
            }
            await servers.HealthyAsync();
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>The location of a store, as hsm.json has it.</summary>
    public string Location(string name, IEnumerable<string>? addresses = null, EtcdCertificates? client = null, string? ca = null) =>
        $"etcd://{string.Join(',', addresses ?? Addresses)}/{name}?ca={ca ?? Certificates.Ca}&cert={(client ?? Certificates).Client.Certificate}&key={(client ?? Certificates).Client.Key}";

    public void Start(int member)
    {
        var (certificate, key) = Certificates.Member;
        string[] program = _firstGroup == Firewall.Root ? ["etcd"] : [.. Firewall.InGroup(_firstGroup + member), "etcd"];
        _processes[member] = Run(
            program[0],
            [
                .. program[1..],
                "--name",
                $"m{member}",
                "--data-dir",
                Data(member),
                "--logger",
                "zap",
                "--log-outputs",
                File($"m{member}.log"),
                "--listen-client-urls",
                $"https://{Addresses[member]}",
                "--advertise-client-urls",
                $"https://{Addresses[member]}",
                "--listen-peer-urls",
                PeerUrl(member),
                "--initial-advertise-peer-urls",
                PeerUrl(member),
                "--initial-cluster",
                InitialCluster,
                "--initial-cluster-state",
                "new",
                "--client-cert-auth",
                "--trusted-ca-file",
                Certificates.Ca,
                "--cert-file",
                certificate,
                "--key-file",
                key,
                "--peer-client-cert-auth",
                "--peer-trusted-ca-file",
                Certificates.Ca,
                "--peer-cert-file",
                certificate,
                "--peer-key-file",
                key,
                .. _options,
            ]
        );
        _processes[member]!.BeginErrorReadLine(); // nothing of interest: the log is in a file
    }

    /// <summary>Sends a signal to a member.</summary>
    public void Signal(int member, string name)
    {
        using var kill = Process.Start("kill", [$"-{name}", $"{_processes[member]!.Id}"]);
        kill.WaitForExit();
    }

    /// <summary>Ends a member as a loss of power would (SIGKILL).</summary>
    public async Task KillAsync(int member)
    {
        if (_processes[member] is { } process)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
            _processes[member] = null;
        }
    }

    /// <summary>Waits until each running member answers a linearizable read.</summary>
    public async Task HealthyAsync()
    {
        var running = Addresses.Where((_, i) => _processes[i] is not null);
        await Waiting.ForAsync(() => ControlAsync(["--endpoints", string.Join(',', running), "endpoint", "health"]), answer => answer.Code == 0);
    }

    /// <summary>The index of the leader.</summary>
    public async Task<int> LeaderAsync()
    {
        // ENDPOINT, ID, VERSION, DB SIZE, IS LEADER, …
        var status = await EtcdctlAsync("endpoint", "status");
        var leader = status.Split('\n').Select(line => line.Split(", ")).Single(line => line.Length > 4 && line[4] == "true");
        return Addresses.ToList().IndexOf(leader[0]);
    }

    /// <summary>Uses up the quota, as another user of this etcd.</summary>
    public async Task FillAsync()
    {
        var value = new string('x', 1 << 20);
        while ((await ControlAsync(["--endpoints", string.Join(',', Addresses), "put", Filler], value)).Code == 0) { }
    }

    /// <summary>Makes room again, with the commands of docs/operate/etcd.md.</summary>
    public async Task MakeRoomAsync()
    {
        await EtcdctlAsync("del", Filler);
        await CompactAsync();
        await EtcdctlAsync("defrag");
        await EtcdctlAsync("alarm", "disarm");
    }

    /// <summary>Lets etcd forget every version of a record but the newest.</summary>
    public async Task CompactAsync()
    {
        // An election may follow an earlier fault. Afterwards, this read returns the newest revision.
        await HealthyAsync();
        var newest = await EtcdctlAsync("get", Filler, "--keys-only", "--write-out=json");
        var (code, output) = await AdministerAsync(["compact", Regex.Match(newest, "\"revision\":([0-9]+)").Groups[1].Value]);
        Assert.True(code == 0 || output.Contains("has been compacted", StringComparison.Ordinal), output);
    }

    /// <summary>Runs etcdctl as an administrator would.</summary>
    public async Task<string> EtcdctlAsync(params string[] arguments)
    {
        var (code, output) = await AdministerAsync(arguments);
        Assert.True(code == 0, output);
        return output;
    }

    /// <summary>Replaces the data of the only member, which must not run, by a snapshot.</summary>
    public async Task RestoreAsync(string snapshot)
    {
        Directory.Delete(Data(0), recursive: true);
        await EtcdctlAsync(
            "snapshot",
            "restore",
            snapshot,
            "--name",
            "m0",
            "--data-dir",
            Data(0),
            "--initial-cluster",
            InitialCluster,
            "--initial-advertise-peer-urls",
            PeerUrl(0)
        );
    }

    /// <summary>A path in the folder of these servers.</summary>
    public string File(string name) => Path.Combine(_folder, name);

    public async ValueTask DisposeAsync()
    {
        for (var i = 0; i < _processes.Length; i++)
        {
            await KillAsync(i);
        }
        Directory.Delete(_folder, recursive: true);
    }

    private string PeerUrl(int member) => $"https://{_address}:{FirstPeerPort + member}";

    private string Data(int member) => File($"m{member}");

    // On a busy machine a command may take longer than etcdctl allows it.
    private Task<(int Code, string Output)> AdministerAsync(string[] arguments) =>
        ControlAsync(["--endpoints", string.Join(',', Addresses), "--dial-timeout", "60s", "--command-timeout", "60s", .. arguments]);

    private async Task<(int Code, string Output)> ControlAsync(IEnumerable<string> arguments, string input = "")
    {
        using var process = Run(
            "etcdctl",
            ["--cacert", Certificates.Ca, "--cert", Certificates.Client.Certificate, "--key", Certificates.Client.Key, .. arguments]
        );
        var error = process.StandardError.ReadToEndAsync(Cancel);
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync(Cancel);
        await process.WaitForExitAsync(Cancel);
        return (process.ExitCode, output + await error);
    }

    private static Process Run(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["ETCDCTL_API"] = "3";
        try
        {
            return Process.Start(start)!;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            throw new InvalidOperationException(
                $"'{program}' is not installed, so the store over etcd can't be tested. As root: apt-get install etcd-server etcd-client"
            );
        }
    }
}
