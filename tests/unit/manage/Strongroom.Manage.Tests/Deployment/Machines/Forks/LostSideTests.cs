using Strongroom.Deployment.Machines;
using Strongroom.Deployment.Machines.Forks;

namespace Strongroom.Manage.Tests.Deployment.Machines.Forks;

public sealed class LostSideTests
{
    private static readonly MachineState Serving = new("1.0.0", MachineState.Active, "ok", "", false, null, false);
    private static readonly ForkReport Saving = new("1/9") { HasHistory = true };
    private static readonly Dictionary<string, MachineState?> Answers = new()
    {
        ["silent"] = null,
        ["serving"] = Serving,
        ["overwritten"] = Serving with { Fork = Saving with { HasHistory = false } },
        ["unsure"] = Serving with { Fork = new("1/9") },
        ["saving"] = Serving with { Fork = Saving },
        ["saved"] = Serving with { Fork = Saving with { OwnBackup = "own.backup" } },
        ["failed"] = Serving with { Fork = Saving with { HasFailed = true } },
    };

    [Theory]
    [InlineData("silent", null)]
    [InlineData("serving", null)]
    [InlineData("overwritten", null)]
    [InlineData("saving serving", null)]
    [InlineData("saving saved", "saved")]
    [InlineData("unsure saved", "saved")]
    [InlineData("saving failed", "failed")]
    [InlineData("saving silent silent saved", "saved")]
    public async Task Wait_ends_with_the_first_final_answer(string answers, string? expected)
    {
        var left = new Queue<string>(answers.Split(' '));
        var side = new LostSide(() => Task.FromResult(Answers[left.Dequeue()]), TimeProvider.System);

        var report = await side.AwaitBackupAsync(TestContext.Current.CancellationToken);

        Assert.Equal(expected is null ? null : Answers[expected]!.Fork, report);
        Assert.Empty(left);
    }

    [Fact]
    public async Task Side_is_reported_as_unsaved_when_the_machine_stays_silent()
    {
        var (clock, asked) = (new TestClock(), 0);
        var side = new LostSide(
            () =>
            {
                clock.Advance(TimeSpan.FromMinutes(asked++ * 3));
                return Task.FromResult(Answers[asked == 1 ? "saving" : "silent"]);
            },
            clock
        );

        var waiting = side.AwaitBackupAsync(TestContext.Current.CancellationToken);
        clock.Advance(await clock.NextWaitAsync());

        Assert.Equal(Saving, await waiting);
    }
}
