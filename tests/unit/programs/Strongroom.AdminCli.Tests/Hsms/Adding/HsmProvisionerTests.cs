using Strongroom.Deployment;
using Strongroom.Deployment.Hsms;
using Strongroom.Deployment.Hsms.Adding;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.AdminCli.Tests.Hsms.Adding;

public sealed class HsmProvisionerTests : IAsyncDisposable
{
    private readonly AnsweringMachine _machine = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(SecretSource.Terminal, false)]
    [InlineData(SecretSource.File, false)]
    [InlineData(SecretSource.Pipe, true)]
    public async Task Start_unseals_the_hsm_when_its_secret_is_available(SecretSource source, bool unsealsFromPipe)
    {
        var hsm = _machine.Add("passphrase", HsmState.Sealed);
        var mark = Path.Combine(hsm.Folder, "unfinished");
        File.WriteAllText(mark, "");
        _machine.Source = source;
        _machine.OnCommand = () =>
        {
            hsm.Enter(HsmState.Blank);
            return true;
        };

        Assert.Equal(HsmRunState.Blank, await Provisioner().StartAsync(hsm.Deployed, "again", Cancel, unsealsFromPipe));

        Assert.Equal($"unseal --state {hsm.Folder} True", _machine.Commands);
        Assert.Equal(source == SecretSource.Terminal ? $"{hsm.Name} runs. After every start it waits for its passphrase, also now:" : "", _machine.Printed);
        Assert.Equal(1, _machine.ForgottenSecrets);
        Assert.False(File.Exists(mark));
    }

    [Fact]
    public async Task Start_continues_when_the_service_has_unsealed_the_hsm_first()
    {
        var hsm = _machine.Add("passphrase", HsmState.Sealed);
        _machine.Source = SecretSource.File;
        _machine.OnCommand = () =>
        {
            hsm.Enter(HsmState.Blank);
            return false;
        };

        Assert.Equal(HsmRunState.Blank, await Provisioner().StartAsync(hsm.Deployed, "again", Cancel));
    }

    [Theory]
    [InlineData("passphrase", SecretSource.None, false)]
    [InlineData("shares", SecretSource.Pipe, false)]
    [InlineData("shares", SecretSource.File, true)]
    public async Task Start_names_the_next_steps_when_the_hsm_stays_sealed(string root, SecretSource source, bool isTried)
    {
        var hsm = _machine.Add(root, HsmState.Sealed);
        _machine.Source = source;

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Provisioner().StartAsync(hsm.Deployed, "again", Cancel));

        Assert.Equal($"{hsm.Name} of {AnsweringMachine.ClusterName} is made and waits, sealed, for its {root}. Next:", refusal.Message);
        Assert.Equal($"{OwnCommand.In(_machine.Layout, "unseal")}\nagain", refusal.Remedy);
        Assert.Equal((isTried, 1), (_machine.Commands.Length > 0, _machine.ForgottenSecrets));
    }

    [Theory]
    [InlineData("file", HsmRunState.Down, true, "does not start: The HSM does not answer.")]
    [InlineData("file", HsmRunState.Failed, true, "does not start: the cause")]
    [InlineData("file", HsmRunState.Sealed, true, "does not start: the cause")]
    [InlineData("shares", HsmRunState.Sealed, true, "does not start: the cause")]
    [InlineData("file", HsmRunState.Down, false, "is down: ")]
    [InlineData("file", HsmRunState.Failed, false, "is failed: the cause")]
    [InlineData("kms", HsmRunState.Sealed, false, "is sealed: the cause")]
    public async Task Start_refuses_an_hsm_that_does_not_run(string root, HsmRunState state, bool isInServer, string cause)
    {
        var hsm = _machine.Add(root, state == HsmRunState.Down ? HsmState.Blank : (HsmState)state);
        hsm.Report = hsm.Report with { SealedReason = SealedReason.RecoveryShares };
        if (state == HsmRunState.Down)
        {
            hsm.Stop();
        }

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Provisioner(isInServer).StartAsync(hsm.Deployed, "again", Cancel));

        Assert.StartsWith($"{hsm.Name} {cause}", refusal.Message);
        Assert.Equal(isInServer, refusal.Remedy is null);
    }

    [Fact]
    public async Task Server_does_not_wait_for_other_hsms()
    {
        _machine.Add().Stop();
        var hsm = _machine.Add(state: HsmState.Blank);
        _machine.Source = SecretSource.File;

        Assert.Equal(HsmRunState.Blank, await Provisioner(isInServer: true).StartAsync(hsm.Deployed, "", Cancel));

        Assert.Equal(0, _machine.Time.GetTimestamp());
        Assert.Empty(_machine.Commands);
    }

    [Theory]
    [InlineData(HsmState.Blank, true, true)]
    [InlineData(HsmState.Sealed, false, true)]
    [InlineData(HsmState.Sealed, true, false)]
    [InlineData(HsmState.Failed, false, false)]
    public async Task Unjoined_hsm_is_blank_or_sealed_without_a_cluster(HsmState state, bool hasJoined, bool isFound)
    {
        _machine.Add();
        var hsm = _machine.Add("passphrase", state, hasJoined);

        Assert.Equal(isFound ? hsm.Name : null, (await Provisioner().FindUnjoinedAsync(_machine.Cluster, Cancel))?.Hsm);
        Assert.Null(await Provisioner().FindUnjoinedAsync(new("cluster-zzzzzzzzzzz", "FIPS", default), Cancel));
    }

    [Fact]
    public async Task Start_names_the_log_of_an_hsm_that_fails_after_it_is_unsealed()
    {
        var hsm = _machine.Add("passphrase", HsmState.Sealed);
        _machine.Source = SecretSource.File;
        _machine.OnCommand = () =>
        {
            hsm.Enter(HsmState.Failed);
            return true;
        };

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => Provisioner().StartAsync(hsm.Deployed, "again", Cancel));

        Assert.StartsWith($"{hsm.Name} is failed: the cause", refusal.Message);
        Assert.Equal(OwnCommand.In(_machine.Layout, "logs", "--hsm", hsm.Name), refusal.Remedy);
    }

    public ValueTask DisposeAsync() => _machine.DisposeAsync();

    private HsmProvisioner Provisioner(bool isInServer = false) => new(_machine.Layout, _machine, _machine, _machine.Time) { IsInServer = isInServer };
}
