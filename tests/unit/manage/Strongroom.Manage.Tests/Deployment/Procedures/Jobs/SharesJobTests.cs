using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Jobs;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Jobs;

public sealed class SharesJobTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private JobRun Run => new(_hsms.Layout, _hsms.Cluster, new RecordedHsmCommands(), _hsms.Folder);

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();

    [Theory]
    [InlineData("new", false, false)]
    [InlineData("old", false, true)]
    [InlineData("new", true, true)]
    public async Task Job_is_opened_unless_every_hsm_is_known_to_have_the_set(string second, bool isOneAway, bool opens)
    {
        AddHsm("shares", "new");
        AddHsm("shares", second);
        if (isOneAway)
        {
            _hsms.AddRemote();
        }

        // These HSMs refuse each part, so an opened job stays open.
        var failure = await Record.ExceptionAsync(ReplaceAsync);

        Assert.Equal((opens, opens), (failure is RefusalException, Run.FindOpen(JobNames.Shares) is not null));
        Assert.Equal(!opens, _hsms.Printed.Contains("every HSM already has set new", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Recovery_shares_of_a_passphrase_are_not_replaced()
    {
        AddHsm("shares", "old");
        var unfit = AddHsm("passphrase", "old");

        var refusal = await Assert.ThrowsAsync<RefusalException>(ReplaceAsync);

        Assert.StartsWith($"The root of trust of {unfit} is passphrase, ", refusal.Message);
    }

    private string AddHsm(string root, string set)
    {
        var hsm = _hsms.Add(root);
        var file = Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "root.json");
        File.WriteAllText(file, $$"""{"shares":{"set":{"id":"{{set}}"} } }""");
        return hsm.Name;
    }

    private async Task ReplaceAsync()
    {
        var file = _hsms.Folder.PathOf("share-set.json");
        await File.WriteAllTextAsync(file, """{"id":"new","publicKey":"key","holders":[]}""", Cancel);
        await SharesJob.RunAsync(Run, file, Cancel);
    }
}
