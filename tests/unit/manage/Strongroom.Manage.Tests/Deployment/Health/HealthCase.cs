using Strongroom.Deployment.Disk;
using Strongroom.Deployment.Health.Findings;
using Strongroom.Deployment.Health.Rules;

namespace Strongroom.Manage.Tests.Deployment.Health;

/// <summary>Facts that cause a finding, and the nearest facts that don't. Each function gets an empty folder.</summary>
internal sealed record HealthCase(FindingKind Kind, Func<Layout, HealthFacts> Faulty, Func<Layout, HealthFacts> Nearest)
{
    /// <summary>A finding that both sets of facts cause.</summary>
    public FindingKind? Always { get; init; }

    /// <summary>The finding that the nearest facts cause instead.</summary>
    public FindingKind? Instead { get; init; }

    /// <summary>The part that the finding must name. Null if that is not checked.</summary>
    public string? Subject { get; init; }

    /// <summary>For a fault that only running servers notice: the file under tests/ that causes it, and a text there.</summary>
    public (string File, string Text)? CausedIn { get; init; }
}
