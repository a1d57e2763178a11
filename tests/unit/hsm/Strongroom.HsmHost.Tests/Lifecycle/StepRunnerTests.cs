using Microsoft.Extensions.Logging.Abstractions;

namespace Strongroom.HsmHost.Lifecycle;

public sealed class StepRunnerTests
{
    [Theory]
    [InlineData("a", 1024)]
    [InlineData("\u00FC", 512)]
    [InlineData("\u20AC", 341)]
    [InlineData("a\U0001F511", 204, "a")]
    public async Task Cause_of_a_failure_is_cut_to_1024_bytes_between_characters(string part, int fits, string end = "")
    {
        await using var steps = new StepRunner(NullLogger.Instance, TimeProvider.System, () => false, () => { });

        steps.Fail(new IOException(string.Concat(Enumerable.Repeat(part, 2000))));

        Assert.Equal(string.Concat(Enumerable.Repeat(part, fits)) + end, await steps.Failed);
    }
}
