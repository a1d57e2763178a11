using System.Net;
using Strongroom.Deployment.Disk.Hsms;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Health.Status;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.MovingToEtcd;
using Strongroom.Deployment.Processes;
using Strongroom.Deployment.Servers.Endpoint;

namespace Strongroom.Deployment.Health.Rules;

/// <summary>The disk and the addresses of this machine.</summary>
public sealed record HostFacts
{
    public long FreeBytes { get; init; } = long.MaxValue;

    public bool IsDiskFull { get; init; }

    /// <summary>Why the deployment's folder can't be written; null if it can.</summary>
    public string? WriteFault { get; init; }

    /// <summary>The address of an HSM that is down, or of the member of etcd, if no network interface has it.</summary>
    public string? LostAddress { get; init; }

    /// <summary>Whether this machine has a member of etcd that Strongroom runs.</summary>
    public bool IsMember { get; init; }

    /// <summary>The commands that move the endpoint. Null unless it is on loopback although the cluster has other machines.</summary>
    public string? ToMoveEndpoint { get; init; }

    /// <summary>Whether the servers have a user of their own, and that user's unit does not run.</summary>
    public bool IsServersUnitStopped { get; init; }

    internal static HostFacts Read(Layout layout, DeploymentStatus status)
    {
        var disk = ThisHost.MeasureDisk(layout);
        var machines = MachineList.Find(layout);
        var downHsms = status.Hsms.Where(hsm => hsm.State == HsmRunState.Down);
        var addresses = downHsms.Select(hsm => HsmSettings.ReadAddress(layout, hsm.Id)).Prepend(machines?.Member.Address);
        var isNetworked = machines is { Known.Length: > 1 } && !IPAddress.IsLoopback(IPAddress.Parse(machines.Member.Address));
        var needsBalancer = isNetworked && status.Endpoint is { IsServing: true };

        // If DIR was moved, no systemd unit refers to it any more, and the servers run without their own unit.
        var hasServersUnit = layout.HasServersUser && (!SystemdFiles.IsBooted || ServiceUnit.NameFor(layout.Root) is not null);
        return new()
        {
            FreeBytes = disk.FreeBytes,
            IsDiskFull = disk.IsFull,
            WriteFault = DeploymentFile.FindWriteFault(layout),
            LostAddress = addresses.FirstOrDefault(IsForeignAddress),
            IsMember = machines is not null,
            ToMoveEndpoint =
                needsBalancer && StoreMove.CommandsToMoveEndpoint(layout, machines!.Member.Address) is [_, ..] commands ? string.Join('\n', commands) : null,
            IsServersUnitStopped = status.AreServersSilent && hasServersUnit && UnixUser.FindListeningOn(LauncherUnit.OfServers(layout).SocketPath) is null,
        };
    }

    private static bool IsForeignAddress(string? address) => IPAddress.TryParse(address, out var parsed) && !ListenAddress.IsOwn(parsed);
}
