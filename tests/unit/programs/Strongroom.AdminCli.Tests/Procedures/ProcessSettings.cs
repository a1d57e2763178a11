using Strongroom.Crypto;
using Strongroom.Deployment.Disk.Processes;
using Strongroom.Deployment.Machines.Etcd;
using Strongroom.Store.Etcd;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>Makes password hashing fast, and replaces etcd for all tests of this project.</summary>
internal static class ProcessSettings
{
    public static SimulatedEtcd Etcd { get; } = new();

    public static void Apply()
    {
        PasswordParameters.AreCheap = true;
        SystemPrograms.SearchPath = $"{Path.Combine(AppContext.BaseDirectory, "etcd")}:{SystemPrograms.SearchPath}";
        MemberView.Simulated = Etcd;
        EtcdStoreKind.Simulated = new SimulatedEtcdStores(Etcd);
    }
}
