using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health;

public sealed class HostChecksTests
{
    [Theory]
    [InlineData("8388608", false)]
    [InlineData("unlimited", false)]
    [InlineData("65536", true)]
    public void Too_little_locked_memory_is_a_fault(string limit, bool isFault)
    {
        string[] limits =
        [
            "Limit                     Soft Limit           Hard Limit           Units     ",
            $"Max locked memory         {0, -20} {limit, -20} bytes     ",
        ];
        var finding = HostChecks.Memory(limits, FindingKind.HostUnfit);
        Assert.Equal((isFault, isFault), (finding.IsFault, finding.Remedy is not null));
    }
}
