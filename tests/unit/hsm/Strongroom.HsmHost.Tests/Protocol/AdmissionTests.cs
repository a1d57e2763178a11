using System.Net.Sockets;
using Strongroom.Client;
using Strongroom.HsmHost.Connections;
using Strongroom.HsmHost.Membership;
using Strongroom.Wire;

namespace Strongroom.HsmHost.Protocol;

/// <summary>The HSM at its limits on connections.</summary>
[SystemTest(Needs.Processes)]
public sealed class AdmissionTests(TestHsm hsm) : IClassFixture<TestHsm>, IDisposable
{
    private static readonly ConnectionLimits Limits = new();
    private readonly List<IDisposable> _open = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _open.ForEach(connection => connection.Dispose());

    [Fact]
    public async Task Full_HSM_closes_the_oldest_connections_whose_clients_lose_nothing()
    {
        using var small = new NextProgram("Strongroom.FewConnections");
        hsm.Program = [small.Executable];
        await hsm.RestartAsync();
        await using (var admin = new HsmClient(hsm.Options))
        {
            await admin.LoginAsync(UserType.So, "admin", "adminpassword"u8.ToArray(), Cancel);
            await admin.CreateUserAsync("app", Role.CryptoUser, "userpassword"u8.ToArray(), Cancel);
        }

        await hsm.WaitForConnectionsAsync(0);
        using var shared = new InstanceKeyPair();
        var (alone, first, second, empty) = (await AttachAsync(), await AttachAsync(shared), await AttachAsync(shared), await AttachAsync());
        await CreateSessionObjectAsync(alone);
        await CreateSessionObjectAsync(first);

        // Each connection must be idle for a measurably shorter time than the one before it.
        foreach (var raw in new[] { first, second, empty })
        {
            await RealTime.PassAsync(50);
            await EchoAsync(raw);
        }

        var max = await LimitAsync("max", "connections");
        await Parallel.ForAsync(4, max, Cancel, async (_, _) => await AttachAsync());
        Assert.Equal(max, await LimitAsync("used", "connections"));
        await RealTime.PassAsync((int)Limits.IdleAfter.TotalMilliseconds);

        await AttachAsync();
        await AttachAsync();

        Assert.True(await first.IsClosedAsync() && await empty.IsClosedAsync());
        await EchoAsync(alone);
        await EchoAsync(second);
        Assert.Equal((2, 0), (await LimitAsync("evictions_total", "connections"), await LimitAsync("refusals_total", "connections")));

        // The program's files are about to be deleted.
        hsm.Program = [];
        await hsm.RestartAsync();
    }

    [Theory]
    [InlineData("1024:1024", 512)]
    [InlineData("1024:4096", 2048)]
    public async Task Connections_leave_descriptors_for_the_HSMs_own_files(string softAndHard, int expected)
    {
        hsm.Program = ["prlimit", $"--nofile={softAndHard}", HsmProcess.Executable];
        await hsm.RestartAsync();
        var max = await LimitAsync("max", "connections");
        hsm.Program = [];
        await hsm.RestartAsync();

        Assert.Equal(expected, max);
    }

    [Fact]
    public async Task Hsm_raises_its_soft_limit_of_locked_memory()
    {
        hsm.Program = ["prlimit", "--memlock=65536:8388608", HsmProcess.Executable];
        await hsm.RestartAsync();
        var limits = await File.ReadAllTextAsync($"/proc/{hsm.Process.Id}/limits", TestContext.Current.CancellationToken);
        hsm.Program = [];
        await hsm.RestartAsync();

        Assert.Matches("Max locked memory +8388608 +8388608", limits);
    }

    [Fact]
    public async Task Metrics_are_served_beside_silent_connections()
    {
        for (var i = 0; i < Limits.MetricsConnections + 8; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            _open.Add(socket);
            await socket.ConnectAsync(hsm.EndPoint.Address, 9223, Cancel);
        }

        Assert.NotEqual(0, await LimitAsync("evictions_total", "metrics-connections"));
    }

    private static async Task EchoAsync(RawConnection raw)
    {
        await raw.SendAsync<EchoRequest, EchoReply>(9, new(new byte[1]));
        Assert.Equal(0UL, (await raw.ReceiveAsync()).Rv);
    }

    private static async Task CreateSessionObjectAsync(RawConnection raw)
    {
        await raw.SendAsync<LoginRequest, LoginReply>(3, new((ulong)UserType.User, "app:userpassword"u8.ToArray()));
        Assert.Equal(0UL, (await raw.ReceiveAsync()).Rv);
        await raw.SendAsync<CreateObjectRequest, CreateObjectReply>(4, new(3, 1, [new(0, new byte[8], null)])); // CKA_CLASS is CKO_DATA.
        Assert.Equal(0UL, (await raw.ReceiveAsync()).Rv);
    }

    private Task<long> LimitAsync(string metric, string limit) => hsm.MetricAsync($"strongroom_limit_{metric}{{limit=\"{limit}\"}}");

    private async Task<RawConnection> AttachAsync(InstanceKeyPair? key = null)
    {
        var raw = await RawConnection.OpenAsync(hsm.EndPoint, key);
        lock (_open)
        {
            _open.Add(raw);
        }

        Assert.Equal(0UL, (await raw.AttachAsync(raw.Key.Sign(await raw.HelloAsync()))).Rv);
        return raw;
    }
}
