using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Strongroom.Deployment.Hsms.Pool;

/// <summary>Another machine with its own deployment. It can have one HSM of each cluster.</summary>
/// <param name="Address">The address at which applications reach the HSM.</param>
/// <param name="Reach">The command that runs a shell command on that machine, for example ssh, strongroom@10.0.0.12.</param>
/// <param name="Directory">DIR of the deployment on that machine.</param>
/// <param name="EtcdCa">A file on that machine: the CA of etcd's members.</param>
/// <param name="EtcdCertificate">A file on that machine: its client certificate for etcd.</param>
/// <param name="EtcdKey">A file on that machine: the certificate's key.</param>
public sealed record PoolHost(string Address, string Zone, string[] Reach, string Directory, string EtcdCa, string EtcdCertificate, string EtcdKey)
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Whether all values are equal. The operator == can't be used, because it does not compare the content of <c>Reach</c>.</summary>
    public bool IsSame(PoolHost other) => other is not null && Reach.SequenceEqual(other.Reach) && this == (other with { Reach = Reach });

    /// <summary>Runs a shell command on the machine.</summary>
    /// <param name="line">The command. Its standard output is returned. Messages must go to standard error.</param>
    /// <exception cref="RefusalException">The command failed, or the machine can't be reached.</exception>
    public async Task<string> RunAsync(string line, string input, CancellationToken cancel)
    {
        var start = new ProcessStartInfo(Reach[0], [.. SshBatchOptions(), .. Reach[1..], line]);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(CommandTimeout);
        try
        {
            var (exitCode, output, errors) = await ChildProcess.CaptureAsync(start, Encoding.UTF8.GetBytes(input), deadline.Token);
            if (exitCode == 0)
            {
                return output;
            }

            var cause = string.IsNullOrWhiteSpace(errors) ? $"{Reach[0]} failed with exit code {exitCode} and said nothing." : errors.Trim();
            throw new RefusalException($"{Address}: {cause}");
        }
        catch (Win32Exception missing)
        {
            throw new RefusalException($"{Address} can't be reached: {Reach[0]}: {missing.Message}", inner: missing);
        }
        catch (IOException closed)
        {
            throw new RefusalException($"{Address} can't be reached: {closed.Message}", inner: closed);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new RefusalException($"{Address} did not finish within {CommandTimeout.TotalMinutes:0} minutes.");
        }
    }

    // Without this option, ssh asks at the terminal for a password or about an unknown host key. That would work for `host create`, but the
    // server that uses the machine later has no terminal.
    private string[] SshBatchOptions() =>
        Path.GetFileName(Reach[0]) == "ssh" && !Reach.Any(word => word.Contains("BatchMode", StringComparison.OrdinalIgnoreCase))
            ? ["-o", "BatchMode=yes"]
            : [];
}
