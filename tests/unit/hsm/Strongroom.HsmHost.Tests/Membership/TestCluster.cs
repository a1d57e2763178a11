using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Strongroom.Client;
using Strongroom.Files;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Membership;

/// <summary>A cluster of real HSM processes over one store, each with an address of its own, all certified under the same two roots.</summary>
internal sealed class TestCluster(string? store, Func<int, string[]> program) : IAsyncDisposable
{
    public const string Id = "cluster-manymanymany";
    public static readonly byte[] AdminPassword = "adminpassword"u8.ToArray();
    public static readonly byte[] UserPassword = "userpassword"u8.ToArray();

    private readonly TestFolder _folder = new();
    private readonly List<Node> _nodes = [];
    private string? _certificate;

    /// <summary>One HSM: its files, its address, and its process while it runs.</summary>
    public sealed class Node(string hsm, string state, IPEndPoint endPoint, string[] program)
    {
        public string Hsm => hsm;

        public string State => state;

        public IPEndPoint EndPoint => endPoint;

        /// <summary>The command that starts it, before its own arguments; none: this build of the program.</summary>
        public string[] Program => program;

        public HsmProcess? Process { get; set; }

        public ControlClient Control() => new(Path.Combine(state, "control.sock"));
    }

    public TestAuthority Owner { get; } = new("owner root");

    public TestAuthority Manufacturer { get; } = new("manufacturer root");

    public TestAuthority Customer { get; } = new("customer");

    public IReadOnlyList<Node> Nodes => _nodes;

    public string KeySha256 => ClusterTrust.KeySha256(X509Certificate2.CreateFromPem(_certificate));

    /// <summary>The certificate that clients present from now on. Null: none.</summary>
    public SslStreamCertificateContext? ClientCertificate { get; set; }

    /// <summary>Whether new clients keep a silent connection for as long as the HSM accepts new ones.</summary>
    public bool KeepsSilentConnections { get; set; }

    public string Store => store ?? _folder.File("store/store.db");

    /// <summary>A cluster with an admin and the crypto-user app; other HSMs join without an admin's approval.</summary>
    /// <param name="hsms">how many</param>
    /// <param name="store">where their store is; a SQLite database of their own if it is not given</param>
    /// <param name="program">for the number of an HSM: the command that starts it; this build of the program if it is not given</param>
    public static async Task<TestCluster> StartAsync(int hsms, string? store = null, Func<int, string[]>? program = null, string mode = "NON_FIPS")
    {
        var cluster = new TestCluster(store, program ?? (_ => []));
        var first = await cluster.MakeAsync();
        await using var control = first.Control();
        var code = await control.CreateClusterAsync(Id, mode);
        await control.LetHsmsJoinAsync();
        cluster._certificate = cluster.Customer.Sign((await control.GetCertificatesAsync()).ClusterCsr);
        await control.InitializeAsync(cluster._certificate, cluster.Customer.Pem);
        await using (var client = cluster.Client(first))
        {
            await client.ActivateAsync(Encoding.ASCII.GetBytes(code), AdminPassword);
            await client.LoginAsync(UserType.So, "admin", AdminPassword);
            await client.CreateUserAsync("app", Role.CryptoUser, UserPassword);
        }

        while (cluster._nodes.Count < hsms)
        {
            await cluster.JoinAsync(await cluster.MakeAsync());
        }

        return cluster;
    }

    /// <summary>A new HSM, running, blank and certified.</summary>
    /// <param name="owner">who certifies it; null: this cluster's owner</param>
    /// <param name="certifiedAs">the id in its certificates; null: its own</param>
    public async Task<Node> MakeAsync(TestAuthority? owner = null, string? certifiedAs = null)
    {
        var hsm = "hsm-" + RandomNumberGenerator.GetString("abcdefghijk", 11);
        var node = new Node(hsm, _folder.File(hsm), new IPEndPoint(TestHsm.RandomLoopback(), 2223), program(_nodes.Count));
        string[] arguments =
        [
            "create",
            "--state",
            node.State,
            "--hsm",
            hsm,
            "--address",
            node.EndPoint.Address.ToString(),
            "--store",
            Store,
            "--root-of-trust",
            "file",
            "--zone",
            ((char)('a' + _nodes.Count)).ToString(),
        ];
        var (exit, error) = await HsmProcess.DoAsync(arguments);
        Assert.True(exit == 0, error);
        _nodes.Add(node);
        node.Process = await HsmProcess.RunAsync(node.State, node.Program);
        await using var control = node.Control();
        var request = await control.GetIdentityRequestAsync();
        var subject = certifiedAs is null ? null : $"CN=HSM:{certifiedAs}";
        await control.InstallIdentityAsync(
            (owner ?? Owner).Sign(request, authority: true, subject: subject),
            Manufacturer.Sign(request, authority: true, subject: subject)
        );
        return node;
    }

    /// <summary>What the first HSM gives one that it admits.</summary>
    public Task<ReadOnlyMemory<byte>> AdmitAsync(Node node, params WireAdminWord[] credentials) => AdmitAsync(node, by: _nodes[0], credentials);

    /// <summary>What a member gives an HSM that it admits.</summary>
    public async Task<ReadOnlyMemory<byte>> AdmitAsync(Node node, Node by, params WireAdminWord[] credentials)
    {
        await using var joining = node.Control();
        await using var member = by.Control();
        return await member.AdmitHsmAsync(await joining.RequestMembershipAsync(Id), Owner.Pem, Manufacturer.Pem, credentials);
    }

    public async Task JoinAsync(Node node, params WireAdminWord[] credentials)
    {
        var admission = await AdmitAsync(node, credentials);
        await using var joining = node.Control();
        await joining.JoinAsync(admission);
    }

    /// <summary>Stops an HSM with SIGSTOP, but not while it has the write lock: the others would wait for it until a supervisor ended it.</summary>
    public async Task SuspendAsync(Node node)
    {
        while (true)
        {
            node.Process!.Signal("STOP");
            if (TurnHolder.Read(Store + "-lock").Pid != node.Process.Id)
            {
                return;
            }

            node.Process.Signal("CONT");
            await RealTime.PassAsync(10);
        }
    }

    public async Task StopAsync(Node node)
    {
        node.Process!.Kill();
        await node.Process.ExitAsync();
        await node.Process.DisposeAsync();
        node.Process = null;
    }

    /// <summary>Starts an HSM that was stopped, and waits until it has reached a state.</summary>
    /// <returns>why it does not serve, if it does not</returns>
    public async Task<string> StartAsync(Node node, HsmState state = HsmState.Active, string? executable = null)
    {
        node.Process = await HsmProcess.RunAsync(node.State, executable is null ? node.Program : [executable]);
        return (await node.Process.WaitForAsync(node.State, description => description.State == (ulong)state)).Cause;
    }

    /// <summary>A client that uses only these HSMs.</summary>
    public HsmClient Client(params Node[] nodes) => new(Options(nodes));

    /// <summary>The options of a client that uses only these HSMs.</summary>
    public HsmClientOptions Options(params Node[] nodes) =>
        new HsmClientOptions
        {
            ClusterId = Id,
            Hsms = [.. nodes.Select(node => node.EndPoint)],
            FollowCluster = false,
            ClientCertificate = ClientCertificate,
            Trust = TestHsm.Trust(Customer, KeySha256),
            ReachWithin = TimeSpan.FromSeconds(60),
            Patience = TimeSpan.FromSeconds(KeepsSilentConnections ? 3600 : 5),
        };

    /// <summary>The same, logged in as the crypto-user.</summary>
    public async Task<HsmClient> UserAsync(params Node[] nodes)
    {
        var client = Client(nodes);
        await client.LoginAsync(UserType.User, "app", UserPassword);
        return client;
    }

    /// <summary>The same as admin.</summary>
    public async Task<HsmClient> AdminAsync(params Node[] nodes)
    {
        var client = Client(nodes);
        await client.LoginAsync(UserType.So, "admin", AdminPassword);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Where(node => node.Process is not null))
        {
            await node.Process!.DisposeAsync();
        }

        Owner.Dispose();
        Manufacturer.Dispose();
        Customer.Dispose();
        _folder.Dispose();
    }
}
