using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Management gets its facts from HsmReport. Metrics are only for people and for monitoring systems.</summary>
public sealed class MetricReadingTests
{
    private static readonly string[] Projects =
    [
        "manage/Strongroom.Deployment",
        "programs/Strongroom.AdminCli",
        "services/Strongroom.CloudHsmApi",
        "services/Strongroom.ServiceHost",
    ];

    [Fact]
    public void Only_listed_files_name_metrics() =>
        AssertOnlyIn(
            "(?<!lib)strongroom_",
            "RemoteHsms", // A sealed HSM answers other machines only at /metrics.
            "DeploymentHealth", // Writes the servers' own metrics, like the next three.
            "MetricsServer",
            "ServersHelp.Table",
            "SpeedWatch"
        );

    [Fact]
    public void Counters_of_HSMs_are_only_printed() => AssertOnlyIn(@"\.Counters\b", "PrintedHsm");

    private static void AssertOnlyIn(string pattern, params string[] files)
    {
        var found =
            from project in Projects
            let folder = Path.Combine(Repository.Folder, "src", project)
            from file in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            where Regex.IsMatch(File.ReadAllText(file), pattern)
            select Path.GetFileNameWithoutExtension(file);

        Assert.Equal(files.Order(StringComparer.Ordinal), found.Order(StringComparer.Ordinal));
    }
}
