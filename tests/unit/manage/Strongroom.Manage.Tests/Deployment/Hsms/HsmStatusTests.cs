using Strongroom.Deployment.Hsms;
using Strongroom.Manage.Tests.Deployment.Health;
using Strongroom.Metrics;

namespace Strongroom.Manage.Tests.Deployment.Hsms;

public sealed class HsmStatusTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Status_takes_the_uses_and_the_full_log_from_the_report(bool isRefusing)
    {
        var report = new HsmReport
        {
            Version = "1.2.3",
            Module = new() { Operations = 7, Audit = new(1, 1, !isRefusing, isRefusing) },
        };

        var hsm = Healthy.Hsm with { Report = report };

        Assert.Equal(7UL, hsm.Operations);
        Assert.Equal(isRefusing, hsm.HasFullLog);
    }

    [Fact]
    public void Hsm_without_an_answer_does_not_serve_and_has_no_count_of_uses()
    {
        var hsm = Healthy.Hsm with { State = HsmRunState.Down, Cause = "", Report = HsmReport.None };

        Assert.False(hsm.IsServing);
        Assert.Null(hsm.Operations);
    }
}
