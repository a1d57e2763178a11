using Strongroom.Deployment.Clusters;
using Strongroom.Deployment.Disk.Servers;
using Strongroom.Deployment.Machines;
using Strongroom.Kms.Machines;

namespace Strongroom.ServiceHost.Control;

/// <summary>Finds the running machines beside which the KMS must not start.</summary>
internal static class OutdatedMachines
{
    /// <summary>Asks the machines' ports. A cluster with its own etcd has none, so its HSMs on other machines are asked instead.</summary>
    public static async Task<string[]> ListAsync(Layout layout, CancellationToken cancel)
    {
        if (MachineList.Find(layout) is { } list)
        {
            var states = list.Known.Select(async machine => (machine.Name, (await MachinePort.FindStateAsync(machine, cancel))?.Version));
            return Describe(await Task.WhenAll(states));
        }

        var clusters = new ClusterControl(layout);
        var hsms = await clusters.DescribeRemoteHsmsAsync(clusters.Find(new KmsFiles(layout).Require().Cluster), cancel);
        return Describe(hsms.Select(hsm => (hsm.Address, hsm.Version)));
    }

    private static string[] Describe(IEnumerable<(string Name, string? Version)> machines) =>
        [
            .. from machine in machines
            where Version.TryParse(machine.Version, out var version) && version < ServerVersion.Oldest
            select $"{machine.Name} ({machine.Version})",
        ];
}
