using Strongroom.Deployment.Procedures.Reporting;

namespace Strongroom.Manage.Tests.Deployment.Procedures.Reporting;

public sealed class ProgressReportingTests
{
    [Fact]
    public void Each_report_has_its_own_kind()
    {
        var progress = new ChosenSteps();

        progress.Line("a");
        progress.Heading("b");
        progress.Command("c");
        progress.Done("d");
        progress.Note("e");
        progress.Warning("f");
        progress.Working("g");

        Assert.Equal("Line: a\nHeading: b\nCommand: c\nDone: d\nNote: e\nWarning: f\nWorking: g", progress.Printed);
    }

    [Fact]
    public async Task Step_ends_with_its_result_and_duration_or_without_a_text_when_it_fails()
    {
        var (progress, clock) = (new ChosenSteps(), new TestClock());
        clock.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal("key", await progress.StepAsync(clock, "copy", CopyAsync, name => $"copied {name}"));
        await Assert.ThrowsAsync<IOException>(() => progress.StepAsync(clock, "load", FailAsync, name => name));

        var expected = $"StepBegan: copy\nStepEnded: copied key ({2.0:0.0} s)\nStepBegan: load\nStepEnded: ";
        Assert.Equal(expected, progress.Printed);

        Task<string> CopyAsync()
        {
            clock.Advance(TimeSpan.FromSeconds(2));
            return Task.FromResult("key");
        }

        static Task<string> FailAsync() => Task.FromException<string>(new IOException("gone"));
    }
}
