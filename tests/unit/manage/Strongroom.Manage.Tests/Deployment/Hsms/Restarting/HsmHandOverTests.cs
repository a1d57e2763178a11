using Strongroom.Deployment;
using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Manage.Tests.Deployment.Servers;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Restarting;

public sealed class HsmHandOverTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HsmHandOver HandOver => new(_hsms.Layout, new HurriedTime());

    [Theory]
    [InlineData(Ckr.DeviceError, "the cause")]
    public async Task Refusal_is_an_obstacle(ulong rv, string obstacle)
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.Restart, rv, "the cause");

        Assert.Equal(obstacle, await HandOver.TryRestartAsync(hsm.Deployed, Cancel));

        hsm.Stop();
        Assert.Equal("it does not answer", await HandOver.TryRestartAsync(hsm.Deployed, Cancel));
    }

    [Theory]
    [InlineData(Ckr.ActionProhibited)]
    [InlineData(Ckr.ArgumentsBad)]
    public async Task Restart_is_refused_when_the_hsm_would_not_start_again(ulong rv)
    {
        var hsm = _hsms.Add();
        hsm.Refuse(Function.Restart, rv, "hsm.json is damaged");

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => HandOver.FindObstacleAsync(hsm.Deployed, Cancel));

        Assert.Contains("would not start again: hsm.json is damaged", refusal.Message);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "it has not ended")]
    public async Task Hand_over_succeeds_only_when_the_hsm_starts_again(bool starts, string? obstacle)
    {
        var hsm = _hsms.Add();
        var checks = new List<bool>();
        string? program = null;
        hsm.On<RestartRequest, RestartReply>(request =>
        {
            checks.Add(request.CheckOnly);
            program = request.Program;
            if (starts && !request.CheckOnly)
            {
                File.SetLastWriteTimeUtc(hsm.Link, DateTime.UtcNow.AddHours(1));
            }

            return new("");
        });

        Assert.Null(await HandOver.FindObstacleAsync(hsm.Deployed, Cancel));
        Assert.Equal(obstacle, await HandOver.TryRestartAsync(hsm.Deployed, Cancel));
        Assert.Equal([true, false], checks);
        Assert.Equal(InstalledPrograms.Hsm, program);
    }

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
