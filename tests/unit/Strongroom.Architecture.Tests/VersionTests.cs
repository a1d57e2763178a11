namespace Strongroom.Architecture.Tests;

/// <summary>The file VERSION has the version of all programs, libraries and packages.</summary>
public sealed class VersionTests
{
    private static readonly string Text = File.ReadAllText(Path.Combine(Repository.Folder, "VERSION")).TrimEnd('\n');

    // PKCS#11 and Windows Installer store each of the first two numbers in one byte.
    [Fact]
    public void Version_has_three_numbers_that_fit_all_formats()
    {
        var version = Version.Parse(Text);

        Assert.Equal(Text, version.ToString(3));
        Assert.True(version is { Major: <= byte.MaxValue, Minor: <= byte.MaxValue, Build: < ushort.MaxValue });
    }

    [Fact]
    public void Assemblies_have_the_version() => Assert.Equal(Text, typeof(VersionTests).Assembly.GetName().Version?.ToString(3));

    [Fact]
    public void Helm_chart_has_the_version() =>
        Assert.Contains($"version: {Text}", File.ReadLines(Path.Combine(Repository.Folder, "packaging/helm/strongroom/Chart.yaml")));
}
