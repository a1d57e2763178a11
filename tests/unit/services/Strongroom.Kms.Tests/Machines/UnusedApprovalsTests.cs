using Strongroom.Kms.Machines;

namespace Strongroom.Kms.Tests.Machines;

public sealed class UnusedApprovalsTests
{
    [Fact]
    public void Kept_approval_permits_its_operation_once_and_failed_attempts_do_not_prolong_it()
    {
        var clock = new TestClock();
        var unused = new UnusedApprovals(clock);
        unused.Keep(unused.Create("a"));
        clock.Advance(TimeSpan.FromMinutes(6));
        Assert.Null(unused.Take("b"));
        var taken = unused.Take("a");
        Assert.NotNull(taken);
        Assert.Null(unused.Take("a"));

        unused.Keep(taken);
        clock.Advance(TimeSpan.FromMinutes(6));
        Assert.Null(unused.Take("a"));
    }
}
