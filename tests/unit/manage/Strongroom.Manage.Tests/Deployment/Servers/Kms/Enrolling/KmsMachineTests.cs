using Strongroom.Deployment.Servers.Kms.Enrolling;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Servers.Kms.Enrolling;

public sealed class KmsMachineTests
{
    [Fact]
    public async Task Servers_come_from_the_first_HSM_that_answers_and_knows_some()
    {
        await using var hsms = new ScriptedHsms();
        hsms.Add().Stop();
        hsms.Add();
        var knowing = hsms.Add();
        knowing.Report = knowing.Report with
        {
            Module = new()
            {
                KmsLagSeconds = new() { ["kms-a"] = 0, ["kms-b"] = 7 },
            },
        };
        var machine = new KmsMachine(hsms.Layout, hsms.Cluster);

        // On a busy machine, an answer can miss the short deadline.
        var servers = await Waiting.ForAsync(() => machine.ListServersAsync(TestContext.Current.CancellationToken), found => found is not null);

        Assert.Equal("kms-a kms-b", string.Join(' ', servers!.Order(StringComparer.Ordinal)));
    }
}
