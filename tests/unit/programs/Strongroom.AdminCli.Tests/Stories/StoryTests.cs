namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Runs each file <c>*.story</c> of this project. README.md describes their format.</summary>
[Collection(typeof(StoriesAlone))]
public sealed class StoryTests(SharedSite site)
{
    public static TheoryData<string> OfSharedSite => [.. Names.Where(name => !HasOwnMachines(name))];

    public static TheoryData<string> WithOwnMachines => [.. Names.Where(HasOwnMachines)];

    private static IEnumerable<string> Names =>
        Directory
            .EnumerateFiles(Story.Folder, "*.story", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(Story.Folder, file))
            .Order(StringComparer.Ordinal);

    [Theory]
    [MemberData(nameof(OfSharedSite))]
    public Task Commands_do_what_the_story_says(string name) => site.RunAsync(name);

    // These stories mostly wait, so ./test runs them in a second process.
    [Theory]
    [MemberData(nameof(WithOwnMachines))]
    public Task Own_machines_do_what_the_story_says(string name) => site.RunAsync(name);

    private static bool HasOwnMachines(string name) => Story.Read(name).Exists(step => step.Command.StartsWith("machine ", StringComparison.Ordinal));
}

/// <summary>A story changes the working directory, the environment and the standard streams, which belong to the whole process.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class StoriesAlone : ICollectionFixture<SharedSite>;
