using Strongroom.Audit;
using Strongroom.AuditClient;

namespace Strongroom.CloudHsmCli.Tests.Audit;

public sealed class EventOrderTests
{
    [Fact]
    public async Task Events_of_several_HSMs_are_ordered_by_time_and_then_by_HSM_id()
    {
        AuditEntry[] a = [Events.Of("hsm-a", 1, 10), Events.Of("hsm-a", 2, 12), Events.Of("hsm-a", 3, 15)];
        AuditEntry[] b = [Events.Of("hsm-b", 7, 11), Events.Of("hsm-b", 8, 12), Events.Of("hsm-b", 9, 20)];
        Assert.Equal(["hsm-a 1", "hsm-b 7", "hsm-a 2", "hsm-b 8", "hsm-a 3", "hsm-b 9"], await MergeAsync(b, [], a));
    }

    [Fact]
    public async Task Events_of_one_HSM_stay_in_the_order_of_its_log_when_its_clock_was_set_back()
    {
        AuditEntry[] a = [Events.Of("hsm-a", 1, 30), Events.Of("hsm-a", 2, 5), Events.Of("hsm-a", 3, 6)];
        AuditEntry[] b = [Events.Of("hsm-b", 1, 4), Events.Of("hsm-b", 2, 31)];
        Assert.Equal(["hsm-b 1", "hsm-a 1", "hsm-a 2", "hsm-a 3", "hsm-b 2"], await MergeAsync(a, b));
    }

    private static async Task<List<string>> MergeAsync(params AuditEntry[][] logs)
    {
        var merged = new List<string>();
        await foreach (var entry in EventOrder.MergeAsync(logs.Select(log => log.ToAsyncEnumerable()), TestContext.Current.CancellationToken))
        {
            merged.Add(Events.Name(entry));
        }

        return merged;
    }
}
