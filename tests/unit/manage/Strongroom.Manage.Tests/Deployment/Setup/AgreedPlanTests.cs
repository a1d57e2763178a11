using Strongroom.Deployment.Setup.Apply;

namespace Strongroom.Manage.Tests.Deployment.Setup;

public sealed class AgreedPlanTests
{
    private readonly List<string> _shown = [];
    private readonly List<string> _done = [];

    [Fact]
    public async Task Plan_is_applied_as_it_was_shown()
    {
        Assert.True(await RunAsync(true, ["add b", "remove a"], ["add b", "remove a"]));
        Assert.Equal(["add b, remove a"], _shown);
        Assert.Equal(["add b", "remove a"], _done);
    }

    [Fact]
    public async Task Changed_plan_is_shown_again_before_anything_is_done()
    {
        Assert.True(await RunAsync(true, ["add b"], ["add b", "remove a"], ["add b", "remove a"]));
        Assert.Equal(["add b", "add b, remove a"], _shown);
        Assert.Equal(["add b", "remove a"], _done);
    }

    [Fact]
    public async Task Nothing_is_applied_without_consent()
    {
        Assert.False(await RunAsync(false, ["remove a"]));
        Assert.Empty(_done);
    }

    [Fact]
    public async Task Plan_is_not_shown_again_when_another_command_has_applied_it()
    {
        Assert.True(await RunAsync(true, ["add b"], []));
        Assert.Equal(["add b"], _shown);
        Assert.Empty(_done);
    }

    [Fact]
    public async Task Lock_is_held_for_reading_and_for_the_steps_but_not_for_the_question()
    {
        MemoryStream? held = null;
        var step = new PlannedStep("step", _ => Task.FromResult(Note("run")));
        var plan = new AgreedPlan(
            () => Task.FromResult<IDisposable>(held = new MemoryStream()),
            () => Task.FromResult<IReadOnlyList<PlannedStep>>(Note("read") ? [step] : []),
            _ => Note("ask")
        );

        await plan.RunAsync(_ => Note("done"), TestContext.Current.CancellationToken);

        Assert.Equal("read True, ask False, read True, run True, done True", string.Join(", ", _done));

        bool Note(string name)
        {
            _done.Add($"{name} {held?.CanRead}");
            return true;
        }
    }

    // Each reading finds the next of these plans.
    private Task<bool> RunAsync(bool agrees, params string[][] plans)
    {
        var found = new Queue<string[]>(plans);
        var plan = new AgreedPlan(
            () => Task.FromResult<IDisposable>(new MemoryStream()),
            () => Task.FromResult<IReadOnlyList<PlannedStep>>([.. found.Dequeue().Select(text => new PlannedStep(text, _ => Task.CompletedTask))]),
            shown =>
            {
                _shown.Add(string.Join(", ", shown.Select(step => step.Text)));
                return agrees;
            }
        );
        return plan.RunAsync(step => _done.Add(step.Text), CancellationToken.None);
    }
}
