using System.Diagnostics;
using System.Net;
using System.Text;
using Strongroom.Audit;
using Strongroom.Audit.Records;
using Strongroom.Client;
using Strongroom.Wire;

namespace Strongroom.HsmHost.RootsOfTrust;

/// <summary>A real HSM with any root of trust, which a test starts, stops and unseals with the commands of strongroom-hsm.</summary>
internal sealed class TrustedHsm : IAsyncDisposable
{
    public const string Admin = "adminpassword";
    private readonly TestAuthority _customer = new("customer");
    private readonly IPAddress _address = TestHsm.RandomLoopback();
    private HsmProcess? _process;

    public TestFolder Folder { get; } = new();

    /// <summary>Contains the state directory and the store.</summary>
    public string Disk => Folder.File("disk");

    public string State => Path.Combine(Disk, "h");

    public HsmProcess Process => _process!;

    public static async Task<string> SucceedsAsync(Task<(int Code, string Error)> command)
    {
        var (code, error) = await command;
        Assert.True(code == 0, error);
        return error;
    }

    public static async Task FailsAsync(Task<(int Code, string Error)> command, string cause)
    {
        var (code, error) = await command;
        Assert.Contains(cause, error, StringComparison.Ordinal);
        Assert.InRange(code, 1, 2);
    }

    public static void Copy(string from, string to)
    {
        if (Directory.Exists(to))
        {
            Directory.Delete(to, recursive: true);
        }

        using var copy = System.Diagnostics.Process.Start(new ProcessStartInfo("cp", ["-a", from, to]))!;
        copy.WaitForExit();
        Assert.Equal(0, copy.ExitCode);
    }

    /// <summary>Runs a command of strongroom-hsm on this HSM.</summary>
    public Task<(int Code, string Error)> DoAsync(string command, string input, params string[] options) =>
        HsmProcess.DoAsync([command, "--state", State, .. options, .. command == "zeroize" ? [] : new[] { "--passphrase-stdin" }], input);

    public Task<(int Code, string Error)> CreateAsync(string root, string input, params string[] options) =>
        DoAsync(
            "create",
            input,
            ["--hsm", TestHsm.Hsm, "--address", _address.ToString(), "--store", Path.Combine(Disk, "store", "store.db"), "--root-of-trust", root, .. options]
        );

    /// <summary>Starts the HSM, and waits until it has gone as far as it can without a person.</summary>
    /// <param name="program">The words before the HSM's own arguments. None: this build of the program.</param>
    public async Task<DescribeHsmReply> StartAsync(params string[] program)
    {
        _process = await HsmProcess.RunAsync(State, program);
        return await _process.WaitForAsync(State, hsm => hsm.Cause != "starts");
    }

    public async Task StopAsync()
    {
        Process.CloseInput();
        await Process.ExitAsync();
        await Process.DisposeAsync();
        _process = null;
    }

    public async Task<DescribeHsmReply> RestartAsync()
    {
        await StopAsync();
        return await StartAsync();
    }

    public Task<DescribeHsmReply> DescribeAsync() => Process.WaitForAsync(State, _ => true);

    public async Task<HsmState> StateAsync() => (HsmState)(await DescribeAsync()).State;

    /// <summary>Returns the events of one operation in the audit log.</summary>
    public EventRecord[] Events(AuditOperation operation) =>
        [.. SegmentEntries.Of(Path.Combine(State, "audit")).Select(entry => entry.Event).Where(e => e.Operation == operation)];

    public ControlClient Control() => new(Path.Combine(State, "control.sock"));

    /// <summary>Creates and activates a cluster in the unsealed HSM.</summary>
    public async Task ActivateAsync()
    {
        await using var control = Control();
        await TestHsm.CertifyAsync(control);
        var code = await control.CreateClusterAsync(TestHsm.Cluster, "NON_FIPS");
        await control.InitializeAsync(_customer.Sign((await control.GetCertificatesAsync()).ClusterCsr), _customer.Pem);
        await using var client = Client();
        await client.ActivateAsync(Encoding.ASCII.GetBytes(code), Encoding.ASCII.GetBytes(Admin));
    }

    /// <summary>Changes the store.</summary>
    public async Task CreateUserAsync(string name)
    {
        await using var client = Client();
        await client.LoginAsync(UserType.So, "admin", Encoding.ASCII.GetBytes(Admin));
        await client.CreateUserAsync(name, Role.CryptoUser, "userpassword"u8.ToArray());
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync();
        }

        _customer.Dispose();
        Folder.Dispose();
    }

    private HsmClient Client() =>
        new(
            new HsmClientOptions
            {
                ClusterId = TestHsm.Cluster,
                Hsms = [new IPEndPoint(_address, 2223)],
                Trust = TestHsm.Trust(_customer, null),
                ReachWithin = TimeSpan.FromSeconds(60),
            }
        );
}
