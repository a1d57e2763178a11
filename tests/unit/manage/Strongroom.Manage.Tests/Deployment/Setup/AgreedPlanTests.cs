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
