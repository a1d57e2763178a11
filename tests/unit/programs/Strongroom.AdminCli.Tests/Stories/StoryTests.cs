namespace Strongroom.AdminCli.Tests.Stories;

/// <summary>Runs each file <c>*.story</c> of this project. README.md describes their format.</summary>
[Collection(typeof(StoriesAlone))]
public sealed class StoryTests(SharedSite site)
{
    public static TheoryData<string> Names =>
        [
            .. Directory
                .EnumerateFiles(Story.Folder, "*.story", SearchOption.AllDirectories)
                .Select(file => Path.GetRelativePath(Story.Folder, file))
                .Order(StringComparer.Ordinal),
        ];

    [Theory]
    [MemberData(nameof(Names))]
    public Task Commands_do_what_the_story_says(string name) => site.RunAsync(name);
}

/// <summary>A story changes the working directory, the environment and the standard streams, which belong to the whole process.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class StoriesAlone : ICollectionFixture<SharedSite>;
