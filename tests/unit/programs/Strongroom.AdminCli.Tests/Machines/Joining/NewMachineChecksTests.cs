using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;
using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Joining;

namespace Strongroom.AdminCli.Tests.Machines.Joining;

/// <summary>The checks that need an installed etcd. The one of these tests has the version 3.5.26.</summary>
public sealed class NewMachineChecksTests : IDisposable
{
    private static readonly int[] UsedPorts = [2223, 2226, 2227, 2379, 2380, 9223];

    private readonly TemporaryDirectory _folder = new();
    private readonly List<Socket> _sockets = [];
    private readonly TestClock _clock = new();
    private readonly Layout _layout;
    private readonly IPAddress _own = HsmAddress.Choose(new HashSet<string>(), UsedPorts);
    private readonly IPAddress _inviter;
    private readonly MemberFiles _inviterFiles;
    private readonly JoinToken _token;

    // The inviter sets these.
    private JoinQuestion? _question;
    private int[] _listening = [];

    public NewMachineChecksTests()
    {
        _layout = new(_folder["dir"]);
        _layout.Create();
        var cluster = ClusterId.Parse("cluster-abcdefghijk");
        _inviter = HsmAddress.Choose(new HashSet<string> { $"{_own}" }, UsedPorts);
        _inviterFiles = new(new Layout(_folder["inviter"]), cluster);
        _inviterFiles.CreateIdentity("a", _inviter);
        _token = JoinToken.Create(cluster, _inviterFiles, _clock.Now);
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private static JoinOffer Offer => new("file", null, [], new(1, "127.0.0.1", 2226, "xx-central-1", PlainHttp: true), "3.5.26");

    public void Dispose()
    {
        _sockets.ForEach(socket => socket.Dispose());
        _folder.Dispose();
    }

    [Fact]
    public async Task New_machine_listens_on_all_ports_only_while_it_asks()
    {
        var (offer, address) = await AskAsync(Offer);

        Assert.Equal((Offer.Endpoint, _own), (offer.Endpoint, address));
        Assert.Equal(new JoinQuestion(_token.Text, InstalledPrograms.Version, _clock.Now, "new", $"{_own}", _question!.Listens), _question);
        Assert.Equal("2223 2227 2379 2380", string.Join(' ', _question.Listens));
        Assert.Equal(_question.Listens, _listening);
        await Waiting.UntilAsync(() => ListListening() is []);
    }

    [Theory]
    [InlineData(9223, "An HSM can't serve on")]
    [InlineData(2380, "This machine can't serve on")]
    [InlineData(2226, "This machine can't serve on")]
    public async Task Join_is_refused_when_another_program_has_a_port(int port, string cause)
    {
        Bind(_own, port).Listen();

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AskAsync(Offer));

        Assert.StartsWith($"{cause} {_own}, port {port}: ", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_is_refused_when_the_cluster_has_a_later_etcd()
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => AskAsync(Offer with { Etcd = "3.6.1" }));

        Assert.Equal("This machine has etcd 3.5.26, which can't join etcd 3.6.1.", refusal.Message);
    }

    [Theory]
    [InlineData("--fips-config", false, "cluster-abcdefghijk requires a FIPS provider.")]
    [InlineData("--fips-module", false, null)]
    [InlineData("--pcrs", true, null)]
    public async Task Required_fips_provider_comes_from_an_option_or_from_the_machine(string option, bool hasProvider, string? refusal)
    {
        if (hasProvider)
        {
            new FipsFiles("/fips.so", "/fips.cnf").SaveForMachine(_layout);
        }

        var failure = await Record.ExceptionAsync(() => AskAsync(Offer with { RequiresFipsProvider = true }, option, "value"));

        Assert.Equal(refusal, failure?.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_member_must_be_reachable_even_if_its_hsm_is_stopped(bool isMember)
    {
        Bind(_inviter, 2223);
        Bind(_inviter, 2379).Listen();
        Bind(_inviter, 2380);
        var machine = new Machine("a", "z", $"{_inviter}", "", "store") { Stage = isMember ? MachineStage.Member : MachineStage.Leaving };

        var failure = await Record.ExceptionAsync(() => AskAsync(Offer with { Machines = [machine] }));

        Assert.Equal(isMember ? $"This machine can't reach a at {_inviter} on port 2380." : null, failure?.Message);
    }

    // The port refuses connections until the socket listens.
    private Socket Bind(IPAddress address, int port)
    {
        _sockets.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _sockets[^1].Bind(new IPEndPoint(address, port));
        return _sockets[^1];
    }

    private int[] ListListening() => Array.FindAll(UsedPorts, port => HsmAddress.FindBindError(_own, port) is not null);

    private async Task<(JoinOffer Offer, IPAddress Address)> AskAsync(JoinOffer offer, params string[] options)
    {
        using var identity = _inviterFiles.LoadIdentity();
        var context = SslStreamCertificateContext.Create(identity, null, offline: true);
        await using var server = WebServer.Create(new IPEndPoint(_inviter, MachinePort.Port), new(() => context), AnswerAsync, NullLoggerFactory.Instance);
        await server.StartAsync(Cancel);
        var wanted = new NewHsm(null, "z", "", _own) { Options = options };
        return await new NewMachineChecks(_layout, _inviter, _token, "new", wanted, _clock).AskInviterAsync(Cancel);

        async Task AnswerAsync(HttpContext http)
        {
            _question = await JsonSerializer.DeserializeAsync(http.Request.Body, JoinJson.Default.JoinQuestion, http.RequestAborted);
            _listening = ListListening();
            await http.Response.Body.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(offer, JoinJson.Default.JoinOffer), http.RequestAborted);
        }
    }
}
