using Strongroom.Deployment;
using Strongroom.Deployment.Hsms.Restarting;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Hsms.Restarting;

public sealed class HsmRestartSafetyTests : IAsyncDisposable
{
    private readonly ScriptedHsms _hsms = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("passphrase", false, "no memory", false, "needs its passphrase or shares after a restart, because no memory")]
    [InlineData("passphrase", false, "", false, null)]
    [InlineData("file", false, "no memory", false, null)]
    [InlineData("tpm2", false, "no memory", false, null)]
    [InlineData("tpm2", true, "no memory", false, "needs its passphrase or shares")]
    [InlineData("passphrase", false, "no memory", true, "needs its passphrase after the restart, and nobody can type it here")]
    [InlineData("shares", false, "no memory", true, "needs its shares after the restart")]
    [InlineData("shares", false, "", true, null)]
    public async Task Only_hsm_restarts_unless_it_would_stay_sealed(string root, bool isTpmUnused, string obstacle, bool maySeal, string? cause)
    {
        var hsm = _hsms.Add(root);
        hsm.Report = hsm.Report with { IsTpmUnused = isTpmUnused };
        hsm.On<RestartRequest, RestartReply>(_ => new(obstacle));

        await ExpectAsync(cause, () => RestartThat(maySeal).RequireRestartableAsync(hsm.Deployed, Cancel));
    }

    [Theory]
    [InlineData(HsmState.Active, HsmState.Active, null)]
    [InlineData(HsmState.Active, HsmState.Sealed, "No other HSM of")]
    [InlineData(HsmState.Active, HsmState.Failed, "No other HSM of")]
    [InlineData(HsmState.Failed, HsmState.Sealed, null)]
    public async Task Serving_hsm_restarts_only_while_another_serves(HsmState own, HsmState other, string? cause)
    {
        var hsm = _hsms.Add("passphrase");
        hsm.Enter(own);
        _hsms.Add("passphrase").Enter(other);

        await ExpectAsync(cause, () => RestartThat(maySeal: true).RequireRestartableAsync(hsm.Deployed, Cancel));
    }

    [Fact]
    public async Task Failed_hand_over_does_not_seal_the_hsm_when_nobody_expects_that()
    {
        var hsm = _hsms.Add("shares");
        hsm.On<RestartRequest, RestartReply>(_ => new("no memory"));

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => RestartThat(maySeal: false).RestartAsync(hsm.Deployed, Cancel));

        Assert.Equal((Problem.NeedsPerson, hsm.Name), (refusal.Problem, refusal.Subject));
    }

    [Theory]
    [InlineData(true, "would not start again: its cluster requires a FIPS provider")]
    [InlineData(false, null)]
    public async Task Hsm_without_a_FIPS_provider_restarts_unless_its_cluster_requires_one(bool isRequired, string? cause)
    {
        var hsm = _hsms.Add();
        hsm.Report = hsm.Report with { Module = new() { Fips = new(true, true, isRequired) } };

        await ExpectAsync(cause, () => RestartThat(maySeal: true).RequireRestartableAsync(hsm.Deployed, Cancel));
    }

    [Theory]
    [InlineData("/fips.so", "fips.cnf")]
    [InlineData("fips.so", "/fips.cnf")]
    public async Task Hsm_is_not_restarted_when_its_FIPS_module_does_not_load(string module, string config)
    {
        var hsm = _hsms.Add();
        var settings = $$"""{"fips": {"module": "{{module}}", "config": "{{config}}"} }""";
        File.WriteAllText(_hsms.Layout.HsmSettings(hsm.Deployed.Id), settings);

        await ExpectAsync("would not start again: fips.module and", () => RestartThat(maySeal: true).RequireRestartableAsync(hsm.Deployed, Cancel));
    }

    [Theory]
    [InlineData(HsmState.Active, "because it might stay sealed: ")]
    [InlineData(HsmState.Sealed, null)]
    [InlineData(HsmState.Failed, null)]
    public async Task Failing_external_key_prevents_only_the_restart_of_an_hsm_that_may_serve(HsmState state, string? cause)
    {
        var hsm = _hsms.Add("shares");
        hsm.Enter(state);
        File.WriteAllText(Path.Combine(_hsms.Layout.Hsm(hsm.Deployed.Id), "root.json"), """{"external": {"key": {"name": "lost"} } }""");

        await ExpectAsync(cause, () => RestartThat(maySeal: true).RequireRestartableAsync(hsm.Deployed, Cancel));
    }

    private static async Task ExpectAsync(string? cause, Func<Task> check)
    {
        var failure = await Record.ExceptionAsync(check);
        if (cause is null)
        {
            Assert.Null(failure);
            return;
        }

        Assert.Contains(cause, Assert.IsType<RefusalException>(failure).Message);
    }

    private HsmRestart RestartThat(bool maySeal) =>
        new(_hsms.Layout, new RecordedHsmCommands(), _hsms.Folder, TimeProvider.System, _ => { }) { MaySeal = maySeal };

    public ValueTask DisposeAsync() => _hsms.DisposeAsync();
}
