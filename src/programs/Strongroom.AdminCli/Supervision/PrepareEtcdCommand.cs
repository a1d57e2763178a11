using System.Runtime.InteropServices;
using Strongroom.Deployment.Disk.Machines;
using Strongroom.Deployment.Machines.Etcd.Pods;
using Strongroom.Store.Etcd.Administration;

namespace Strongroom.AdminCli.Supervision;

/// <summary>The init container of the chart's pods for etcd runs <c>strongroom prepare-etcd</c>.</summary>
internal static class PrepareEtcdCommand
{
    private static readonly Option<string> Host = NewOption.Required("--host", "this pod's DNS name");
    private static readonly Option<string> Hosts = NewOption.Required("--hosts", "the DNS names of all pods, separated by commas");
    private static readonly Option<string> Data = NewOption.Required("--data", "etcd's data directory");
    private static readonly Option<string> Certificates = NewOption.Required("--certificates", "the folder with ca.crt, tls.crt and tls.key");
    private static readonly Option<string> Settings = NewOption.Required("--settings", "etcd's other settings, in YAML");

    public static Command Create()
    {
        var prepare = CommandLineOptions.Command(
            "prepare-etcd",
            "Decide how a pod's member of etcd starts, and write its configuration. The Helm chart runs this.",
            "strongroom prepare-etcd --host a --hosts a,b,c --data /var/lib/etcd/data --certificates /etc/etcd --settings YAML",
            RunAsync,
            Host,
            Hosts,
            Data,
            Certificates,
            Settings
        );
        prepare.Hidden = true;
        return prepare;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancel)
    {
        // This is the container's process 1, so SIGTERM would be ignored without a handler.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var terminate = TerminalSession.CancelOn(PosixSignal.SIGTERM, stop);
        var folder = parsed.GetValue(Certificates)!;
        using var etcd = new EtcdAdministrator(Path.Combine(folder, "ca.crt"), Path.Combine(folder, "tls.crt"), Path.Combine(folder, "tls.key"));
        var volume = new MemberVolume(parsed.GetValue(Data)!, parsed.GetValue(Settings)!);
        try
        {
            await new MemberPreparation(volume, parsed.GetValue(Host)!, parsed.GetValue(Hosts)!.Split(','), etcd, Screen.Progress).RunAsync(stop.Token);
            return 0;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return 1;
        }
    }
}
