using Strongroom.Deployment;
using Strongroom.Deployment.Clusters.Approvals;
using Strongroom.Files;
using Strongroom.Manage.Tests.Deployment.Hsms;
using Strongroom.Pkcs11;
using Strongroom.Wire;

namespace Strongroom.Manage.Tests.Deployment.Clusters;

public sealed class EarlierHsmsTests
{
    private static readonly ApprovedOperation[] Enrolments =
    [
        ApprovedOperation.EnrolKmsServer,
        ApprovedOperation.EnrolKeyPartner,
        ApprovedOperation.RotateKmsKey,
    ];

    [Theory]
    [InlineData("0.9.0", true)]
    [InlineData("0.10.0", false)]
    [InlineData("1.0.0", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void Request_shows_any_key_only_when_an_hsm_reports_an_earlier_release(string? version, bool isEarlier) => Assert.All(Enrolments, operation =>
        {
            var change = new ApprovedChange(operation, "west") { Key = new byte[32] };

            var operationText = EarlierHsms.Adapt(change, ["0.10.0", version]).OperationTextOf("alice");

            Assert.Equal(isEarlier ? $"as alice {operation} 0 west" : change.OperationTextOf("alice"), operationText);
            Assert.Equal(isEarlier, ApprovalText.DescribeOperation(operationText).Contains("west with ANY key", StringComparison.Ordinal));
        });

    [Theory]
    [InlineData('a', 1024, true)]
    [InlineData('a', 1025, false)]
    [InlineData('é', 513, false)]
    public void Limit_of_a_statement_counts_bytes(char letter, int count, bool fits) => Assert.Equal(fits, EarlierHsms.FitsEveryRelease(new(letter, count)));

    [Theory]
    [InlineData("0.9.0", true)]
    [InlineData("0.10.0", false)]
    public async Task Version_of_the_running_hsm_decides_about_keys_and_long_statements(string version, bool isEarlier)
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var machine = new ScriptedHsms();
        var hsm = machine.Add();
        hsm.Report = hsm.Report with { Version = version };
        var earlier = new EarlierHsms(new(machine.Layout), machine.Cluster);
        var change = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "west") { Key = new byte[32] };

        await earlier.RequireReadableAsync("short", cancel);
        var failure = await Record.ExceptionAsync(() => earlier.RequireReadableAsync(new('a', 1025), cancel));

        Assert.Equal(isEarlier ? typeof(RefusalException) : null, failure?.GetType());
        Assert.Equal(isEarlier, (await earlier.AdaptAsync(change, cancel)).Key.IsEmpty);
        hsm.Stop();
        Assert.False((await earlier.AdaptAsync(change, cancel)).Key.IsEmpty);
    }

    [Fact]
    public async Task Hsm_that_refuses_its_report_does_not_hide_an_earlier_one()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var machine = new ScriptedHsms();
        machine.Add().Refuse(Function.GetHsmReport, Ckr.DeviceError, "broken");
        var second = machine.Add();
        var earlier = new EarlierHsms(new(machine.Layout), machine.Cluster);
        var change = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "west") { Key = new byte[32] };
        Assert.False((await earlier.AdaptAsync(change, cancel)).Key.IsEmpty);

        second.Report = second.Report with { Version = "0.9.0" };

        Assert.True((await earlier.AdaptAsync(change, cancel)).Key.IsEmpty);
    }

    [Theory]
    [InlineData("0.10.0", "0.9.0", true)]
    [InlineData("0.9.0", "0.10.0", true)]
    [InlineData("0.10.0", "0.10.0", false)]
    public async Task Key_is_dropped_when_any_machine_has_an_earlier_hsm(string local, string remote, bool isDropped)
    {
        await using var site = new ScriptedServingHsm();
        site.Hsm.Report = site.Hsm.Report with { Version = local };

        // The port of the site's own HSM answers for the remote one.
        site.Hsm.On((GetClusterInfoRequest _) => new GetClusterInfoReply("", "", 0, "", false, "", remote));
        var place = new HsmPlace(ScriptedHsms.Remote, $"{site.EndPoint.Address}", site.EndPoint.Port, "b");
        HsmPlace.Keep(site.Layout.Hsm(site.Hsm.Deployed.Id), [place]);
        var earlier = new EarlierHsms(new(site.Layout), site.Cluster);
        var change = new ApprovedChange(ApprovedOperation.EnrolKmsServer, "west") { Key = new byte[32] };

        var adapted = await earlier.AdaptAsync(change, TestContext.Current.CancellationToken);

        Assert.Equal(isDropped, adapted.Key.IsEmpty);
    }
}
