using Strongroom.Deployment;
using Strongroom.Deployment.Health.Status;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Metrics;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Health.Status;

public sealed class KmsKeyArrivalTests
{
    private static readonly HsmRecord Joined = new("hsm-aaaaaaaaaaa", "cluster-aaaaaaaaaaa", "127.0.0.1", "file", "a");

    [Theory]
    [InlineData(HsmState.Active, false, true, true)]
    [InlineData(HsmState.Initialized, false, false, true)]
    [InlineData(HsmState.Active, true, false, false)]
    public void Wait_ends_when_the_HSM_serves_and_has_the_keys(HsmState state, bool lacksKeys, bool isLate, bool expected) =>
        Assert.Equal(expected, KmsKeyArrival.HasArrived(Joined, state, lacksKeys, "broken", isLate));

    [Theory]
    [InlineData(HsmState.Active, true, true, "yet: it lacks the KMS's domain keys")]
    [InlineData(HsmState.Failed, false, false, "yet: broken.")]
    [InlineData(HsmState.Unaccepted, false, false, "yet: broken.")]
    public void Wait_is_refused_when_it_is_too_long_or_hopeless(HsmState state, bool lacksKeys, bool isLate, string cause)
    {
        var refusal = Assert.Throws<RefusalException>(() => KmsKeyArrival.HasArrived(Joined, state, lacksKeys, "broken", isLate));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wait_asks_again_until_the_keys_have_arrived()
    {
        await using var site = new ScriptedHsms();
        var (hsm, questions) = (site.Add(), 0);
        hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
            new(HsmReport.Format, (hsm.Report with { Module = new() { LacksKmsKeys = ++questions < 3 } }).Encode())
        );

        await new KmsKeyArrival(site.Layout, TimeProvider.System).WaitAsync(hsm.Deployed, TestContext.Current.CancellationToken);

        Assert.True(questions >= 3);
    }

    [Fact]
    public async Task Only_other_HSMs_of_the_cluster_count_as_lacking_the_keys()
    {
        await using var site = new ScriptedHsms();
        var (own, other) = (site.Add(), site.Add());
        site.Add();
        own.Report = other.Report = own.Report with { Module = new() { LacksKmsKeys = true } };
        var arrival = new KmsKeyArrival(site.Layout, new TestClock());

        Assert.Equal(other.Name, Assert.Single(await arrival.FindOthersLackingAsync(own.Deployed, TestContext.Current.CancellationToken)));
        Assert.Empty(await arrival.FindOthersLackingAsync(Joined, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(HsmState.Failed, 0, "yet: broken.")]
    [InlineData(HsmState.Active, 61, "yet: it lacks the KMS's domain keys")]
    public async Task Wait_ends_with_the_cause_when_the_HSM_fails_or_is_late(HsmState state, int seconds, string cause)
    {
        await using var site = new ScriptedHsms();
        var (hsm, clock, cancel) = (site.Add(), new TestClock(), TestContext.Current.CancellationToken);
        hsm.Report = hsm.Report with { Cause = "broken" };
        hsm.Report = hsm.Report with { Module = new() { LacksKmsKeys = true } };
        hsm.Enter(state);
        hsm.On<GetHsmReportRequest, GetHsmReportReply>(_ =>
        {
            clock.Advance(TimeSpan.FromSeconds(seconds));
            return new(HsmReport.Format, hsm.Report.Encode());
        });

        var waiting = new KmsKeyArrival(site.Layout, clock).WaitAsync(hsm.Deployed, cancel);

        var refusal = await Assert.ThrowsAsync<RefusalException>(() => waiting.WaitAsync(Waiting.Limit, cancel));
        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }
}
