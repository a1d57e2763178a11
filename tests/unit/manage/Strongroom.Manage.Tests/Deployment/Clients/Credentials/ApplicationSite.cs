using Strongroom.Deployment.Clients.Credentials;
using Strongroom.Manage.Tests.Deployment.Clusters;

namespace Strongroom.Manage.Tests.Deployment.Clients.Credentials;

/// <summary>Tests of the application "shop" on a machine with a scripted HSM and KMS.</summary>
public abstract class ApplicationSite : IAsyncDisposable
{
    protected ApplicationSite() => Kms = new(Site.Layout);

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected static DateTimeOffset Start => ScriptedServingHsm.SkippingClock.Start;

    private protected ScriptedServingHsm Site { get; } = new();

    private protected ScriptedKms Kms { get; }

    private protected AppAdmin Admin => new(Site.Admin, Site.ApproveAsync);

    private protected ApplicationList Applications => new(Site.Layout, Site.Cluster);

    public async ValueTask DisposeAsync()
    {
        await Kms.DisposeAsync();
        await Site.DisposeAsync();
        GC.SuppressFinalize(this);
    }
}
