using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Strongroom.Client;
using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Backups;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Processes;
using Strongroom.Metrics;

namespace Strongroom.Deployment.Backups.TestRestore;

/// <summary>
/// The temporary HSM of a backup test. It has its own store and loopback address, and neither a TPM nor receivers for its audit log. It ends with this
/// process. Its passphrase is random and is never stored, so nobody can open the state directory that a crash leaves.
/// </summary>
/// <exception cref="RefusalException">Another test is running.</exception>
internal sealed class TrialHsm(Layout layout, TimeProvider time) : IAsyncDisposable
{
    private static readonly TimeSpan StartAndStopTimeout = TimeSpan.FromMinutes(2);

    private readonly TrialHsmFolder _folder = new(layout);
    private readonly IPAddress _address = HsmAddress.Choose(DeploymentFile.Read(layout).Hsms.Select(hsm => hsm.Address).ToHashSet());
    private readonly IDisposable _heldLock = new TrialHsmFolder(layout).TryLock()
        ?? throw new RefusalException($"Another backup test is running in {layout.Root}.", "Wait until it has ended.");
    private Process? _process;

    public HsmId Id { get; } = HsmId.New();

    public string Folder => _folder.Root;

    public string StateFolder => _folder.StateFolder;

    public string Socket => Path.Combine(StateFolder, "control.sock");

    /// <summary>Whether a killed test has left its folder.</summary>
    public static bool IsLeftBehind(Layout layout) => new TrialHsmFolder(layout).IsLeftBehind();

    /// <summary>Removes the folder, unless a test is running.</summary>
    public static async Task RemoveLeftoversAsync(Layout layout, TimeProvider time)
    {
        var folder = new TrialHsmFolder(layout);
        using var heldLock = folder.Exists ? folder.TryLock() : null;
        if (heldLock is not null)
        {
            await RemoveAsync(folder, time);
        }
    }

    /// <summary>Creates the folder, after removing what a killed test has left.</summary>
    public async Task PrepareAsync()
    {
        await RemoveAsync(_folder, time);
        _folder.Create();
    }

    /// <summary>Creates, starts and unseals the HSM.</summary>
    /// <param name="fipsLike">The state directory of an HSM whose FIPS provider it uses; null for none.</param>
    public async Task StartAsync(string? fipsLike, CancellationToken cancel)
    {
        var passphrase = GC.AllocateArray<byte>(64, pinned: true);
        RandomNumberGenerator.GetItems("0123456789abcdef"u8, passphrase);
        using var clearedPassphrase = new ClearedBytes(passphrase);
        await CreateAsync(passphrase, fipsLike, cancel);
        var start = HsmProgram.StartInfo(["run", "--state", StateFolder, "--exit-with-parent"]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        _process = Process.Start(start)!;
        await AwaitStartAsync(_process.StandardError.ReadToEndAsync(CancellationToken.None), cancel);
        await using var control = new ControlClient(Socket);
        await control.UnsealAsync(passphrase, cancel);
    }

    public async Task<HsmClientOptions> ClientOptionsAsync(DeployedCluster cluster, SslStreamCertificateContext? clientCertificate, CancellationToken cancel)
    {
        await using var control = new ControlClient(Socket);
        var certificates = await control.GetCertificatesAsync(cancel);
        var authority = _folder.SaveTrustAnchor(certificates.TrustAnchor);
        using var certificate = X509Certificate2.CreateFromPem(certificates.ClusterCertificate);
        return new HsmClientOptions
        {
            ClusterId = cluster.Cluster,
            Hsms = [new IPEndPoint(_address, HsmAddress.Port)],
            Trust = ClusterTrust.FromFile(authority, ClusterTrust.KeySha256(certificate)),
            ClientCertificate = clientCertificate,
            Application = "strongroom",
        };
    }

    /// <summary>Stops the HSM, which then signs the end of its audit log. Moves the log out of the temporary folder, and returns its new path.</summary>
    public async Task<string> KeepLogAsync(CancellationToken cancel)
    {
        _process!.StandardInput.Close();
        await _process.WaitForExitAsync(cancel).WaitAsync(StartAndStopTimeout, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_process is not { HasExited: true, ExitCode: 0 })
        {
            throw new RefusalException("The temporary HSM did not stop cleanly, so its audit log is not a proof.", "Repeat the command.");
        }

        return _folder.KeepAuditLog(Id);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            _process?.Kill();
            await (_process?.WaitForExitAsync() ?? Task.CompletedTask);
            await RemoveAsync(_folder, time);
        }
        finally
        {
            _process?.Dispose();
            _heldLock.Dispose();
        }
    }

    private static RefusalException NotStartedError(string cause) =>
        new($"The temporary HSM did not start: {cause.Trim()}", "Remove the cause, and repeat the command.");

    private async Task CreateAsync(byte[] passphrase, string? fipsLike, CancellationToken cancel)
    {
        string[] place = ["--state", StateFolder, "--hsm", Id.Value, "--address", _address.ToString(), "--store", Path.Combine(Folder, "store.db")];
        string[] fips = fipsLike is null ? [] : ["--fips-like", fipsLike];
        var start = HsmProgram.StartInfo(["create", .. place, .. fips, "--root-of-trust", RootsOfTrust.Passphrase, "--passphrase-stdin"]);
        var (exitCode, _, errors) = await ChildProcess.CaptureAsync(start, passphrase, cancel);
        if (exitCode != 0)
        {
            throw NotStartedError(errors);
        }
    }

    // Waits until the HSM asks for its passphrase. If errorOutput completes, the process has ended.
    private async Task AwaitStartAsync(Task<string> errorOutput, CancellationToken cancel)
    {
        for (var poll = new PollTimer(StartAndStopTimeout, time); !errorOutput.IsCompleted && !poll.IsOver; await poll.PauseAsync(cancel))
        {
            try
            {
                await using var control = new ControlClient(Socket);
                if (await ClusterControl.ReadReportAsync(control, cancel) is { SealedReason: SealedReason.Passphrase })
                {
                    return;
                }
            }
            catch (HsmUnreachableException)
            {
                // It does not listen yet.
            }
        }

        throw NotStartedError(errorOutput.IsCompleted ? await errorOutput : "it does not answer.");
    }

    // Ends all HSM processes that use the folder, and then deletes the folder. One may still wait for a passphrase.
    private static async Task RemoveAsync(TrialHsmFolder folder, TimeProvider time)
    {
        while (ProcessHandle.FindByCommandLine(Path.GetFileName(InstalledPrograms.Hsm), ["--state", folder.StateFolder]) is { } running)
        {
            using var process = running;
            process.End();
            await process.WaitAsync(time, CancellationToken.None);
        }

        folder.Delete();
    }
}
