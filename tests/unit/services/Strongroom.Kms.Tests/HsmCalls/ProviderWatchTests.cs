using Strongroom.Kms.HsmCalls;

namespace Strongroom.Kms.Tests.HsmCalls;

public sealed class ProviderWatchTests
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(false, true, false)]
    [InlineData(true, true, true)]
    public async Task Server_needs_a_provider_only_when_the_cluster_requires_one(bool hasProvider, bool isRequired, bool serves)
    {
        var watch = new ProviderWatch(hasProvider, _ => Task.FromResult(isRequired));

        var refusal = await Record.ExceptionAsync(() => watch.RequireAsync(TestContext.Current.CancellationToken));

        Assert.Equal((serves, !serves), (refusal is null, watch.Missing.IsCompleted));
    }
}
