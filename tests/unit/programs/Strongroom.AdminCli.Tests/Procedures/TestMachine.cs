using System.Net;
using System.Text.Json.Nodes;
using Strongroom.Aws.Clients;
using Strongroom.Client;
using Strongroom.Deployment;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Disk.Clients;
using Strongroom.Deployment.Hsms;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>A deployment's folder and a loopback address. Its HSMs and servers run in this process.</summary>
internal sealed class TestMachine(string root, Func<string, SiteLog> logOf) : IHsmCommands, IAsyncDisposable
{
    private const string Plaintext = "c2VjcmV0";

    private (CancellationTokenSource Stop, Task Run)? _supervisor;

    public string Name => Path.GetFileName(root);

    public Layout Layout => new(root);

    public IPAddress Address { get; } = HsmAddress.Choose(new HashSet<string>());

    public bool IsRunning => _supervisor is not null;

    public DeployedCluster Cluster => new ClusterControl(Layout).Find(null);

    public HsmRecord[] Hsms => DeploymentFile.Read(Layout).Hsms;

    /// <summary>Returns the lines that people type for a command of <c>strongroom-hsm</c>.</summary>
    public Func<string, string> Secrets { get; set; } = _ => "the passphrase of an HSM\n";

    public SecretSource Source => SecretSource.File;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async Task StartAsync()
    {
        var stop = new CancellationTokenSource();
        var supervisor = new InProcessSupervisor(Layout, logOf, logOf(Name).Add)
        {
            RestartAfter = TimeSpan.FromMilliseconds(50),
            StopsServersFirst = true,
            RunEtcd = SimulatedEtcd.RunMemberAsync,
        };
        _supervisor = (stop, supervisor.RunAsync(stop.Token));
        await Waiting.UntilAsync(() => File.Exists(Layout.SupervisorSocket));
    }

    public async ValueTask DisposeAsync()
    {
        if (_supervisor is var (stop, run))
        {
            _supervisor = null;
            await stop.CancelAsync();
            await run;
            stop.Dispose();
        }
    }

    public Task<bool> RunAsync(IReadOnlyList<string> arguments, bool takesPassphrase, CancellationToken cancel)
    {
        // This option permits unlocked memory in the whole process. The HSMs of other tests would then refuse to run.
        string[] words = [.. arguments.Where(word => word != "--development")];
        return InProcessHsmProgram.RunAsync(takesPassphrase ? [.. words, "--passphrase-stdin"] : words, Secrets(arguments[0]), logOf(Name).Add);
    }

    public Task<HsmClient> ConnectAsync() => new ClusterControl(Layout).ConnectAsync(Cluster, Cancel);

    /// <summary>Creates a KMS key, and returns a ciphertext of it.</summary>
    public async Task<string> EncryptAsync()
    {
        var key = (await CallKmsAsync("CreateKey", []))["KeyMetadata"]!["KeyId"];
        return $"{(await CallKmsAsync("Encrypt", new() { ["KeyId"] = $"{key}", ["Plaintext"] = Plaintext }))["CiphertextBlob"]}";
    }

    public async Task AssertDecryptsAsync(string ciphertext) =>
        Assert.Equal(Plaintext, $"{(await CallKmsAsync("Decrypt", new() { ["CiphertextBlob"] = ciphertext }))["Plaintext"]}");

    // The servers may still be starting, or loading a new certificate.
    private async Task<JsonNode> CallKmsAsync(string operation, JsonObject input)
    {
        var failure = "";
        return (await Waiting.ForAsync(TryAsync, answer => answer is not null, _ => failure))!;

        async Task<JsonNode?> TryAsync()
        {
            try
            {
                using var kms = new KmsConnection(EndpointEnvironment.KmsAccessOf(Layout, _ => null));
                return await kms.CallJsonAsync(operation, input, Cancel);
            }
            catch (KmsClientException failed) when (failed.IsTransient || !failed.IsRefusal)
            {
                failure = failed.Message;
                return null;
            }
        }
    }
}
