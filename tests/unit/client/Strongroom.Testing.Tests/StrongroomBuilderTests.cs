namespace Strongroom.Testing.Tests;

/// <summary>Checks only the container's settings, because no container engine runs in these tests.</summary>
public sealed class StrongroomBuilderTests
{
    [Fact]
    public void Container_runs_dev_with_its_port_and_the_seed_that_the_image_looks_for()
    {
        var settings = new StrongroomBuilder("localhost/strongroom:1")
            .WithSeed(Path.Combine(Repository.Folder, "examples", "tests", "seed.json"))
            .Configuration;
        Assert.Equal(("localhost/strongroom:1", "dev"), (settings.Image.FullName, Assert.Single(settings.Command)));
        Assert.StartsWith("4566", Assert.Single(settings.PortBindings).Key, StringComparison.Ordinal);
        Assert.Contains(
            $"-f {Assert.Single(settings.ResourceMappings).Target} ",
            File.ReadAllText(Path.Combine(Repository.Folder, "packaging", "container-start")),
            StringComparison.Ordinal
        );
    }
}
