using System.Runtime.CompilerServices;
using Strongroom.Aws.Records;
using Strongroom.Deployment.Clusters.Settings.Merging;

namespace Strongroom.Manage.Tests.Deployment.Clusters.Settings;

/// <summary>Tests with two machines of one cluster. They take turns with one HSM, and each begins without shared records.</summary>
[Collection(nameof(TwoMachines))]
public abstract class TwoMachines : IDisposable
{
    protected const string Region = "xx-central-1";

    protected TwoMachines(TestHsm hsm)
    {
        var store = new StrongBox<RecordSet>(RecordSet.Empty);
        (A, B) = (new(hsm, store), new(hsm, store));
        Stored = RecordSet.Empty;
    }

    private protected SharingMachine A { get; }

    private protected SharingMachine B { get; }

    /// <summary>The records in the cluster's store.</summary>
    protected RecordSet Stored
    {
        get => new ClusterRecords(B.Layout, TestHsm.Cluster).Read()!.Value.Records;
        set => new ClusterRecords(B.Layout, TestHsm.Cluster).Change(_ => value);
    }

    public void Dispose()
    {
        A.Dispose();
        B.Dispose();
        GC.SuppressFinalize(this);
    }
}

[CollectionDefinition(nameof(TwoMachines))]
public sealed class SharedHsm : ICollectionFixture<TestHsm>;
