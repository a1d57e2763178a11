using Microsoft.Extensions.Logging.Abstractions;
using Strongroom.Aws.Serving;

namespace Strongroom.Aws.Tests.Serving;

public sealed class LastingServerTests
{
    /// <summary>With a pause before each start, this test would take minutes.</summary>
    [Fact(Timeout = 60_000)]
    public async Task Changed_settings_are_served_immediately()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var served = 0;
        await LastingServer.RunAsync("a test", _ => Task.FromResult(++served < 200 || Stop()), NullLogger.Instance, stop.Token);
        Assert.Equal(200, served);

        bool Stop()
        {
            stop.Cancel();
            return false;
        }
    }
}
