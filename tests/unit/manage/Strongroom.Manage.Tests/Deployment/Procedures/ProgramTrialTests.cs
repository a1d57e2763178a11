using Strongroom.Deployment;
using Strongroom.Deployment.Procedures.Jobs;

namespace Strongroom.Manage.Tests.Deployment.Procedures;

public sealed class ProgramTrialTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public Task Program_that_starts_passes() => ProgramTrial.RequireStartsAsync("/bin/true", Cancel);

    [Theory]
    [InlineData("/bin/false", "it ended with exit code 1.")]
    [InlineData("/etc/passwd", "Permission denied.")]
    public async Task Program_that_does_not_start_is_refused_with_the_cause(string program, string cause)
    {
        var refusal = await Assert.ThrowsAsync<RefusalException>(() => ProgramTrial.RequireStartsAsync(program, Cancel));

        Assert.Equal($"The installed program {program} does not start: {cause}", refusal.Message);
    }
}
