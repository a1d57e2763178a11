namespace Strongroom.Architecture.Tests;

/// <summary>A unit test is in the folder that has the same name as the folder of its code.</summary>
public sealed class TestFolderTests
{
    // The tests in these folders cover several folders of the source.
    private static readonly Dictionary<string, string[]> CrossCutting = new()
    {
        ["AdminCli"] = ["CommandOptions", "Stories"],
        ["Audit"] = ["Crashes"],
        ["Hsm"] = ["KeyTheft", "Timing"],
        ["HsmHost"] = ["Attacks", "BrokenConnections", "Consistency", "Tampering"],
        ["WebConsole"] = ["Browser"],
        ["Wire"] = ["Fuzzing"],
    };

    // A test project tests the source project of the same name, and these.
    private static readonly Dictionary<string, string[]> AlsoTested = new()
    {
        ["AdminCli"] = ["Deployment", "Volumes"],
        ["Audit"] = ["AuditAnalysis", "Hsm"],
        ["HsmHost"] = ["Client", "Hsm"],
        ["Kms"] = ["Vault"],
        ["Store"] = ["Store.Etcd"],
    };

    private static string Unit => Path.Combine(Repository.Folder, "tests", "unit");

    [Fact]
    public void Each_test_folder_exists_in_the_source_or_is_cross_cutting()
    {
        var projects = TestProjects();
        Assert.True(projects.Count > 10, "the test projects were not found");
        Assert.Empty(
            from project in projects
            from folder in FoldersOf(project.Value).Except(SourceFolders(project.Key))
            where !CrossCutting.GetValueOrDefault(project.Key, []).Contains(folder)
            select Path.GetRelativePath(Repository.Folder, Path.Combine(project.Value, folder))
        );
    }

    [Fact]
    public void Each_listed_cross_cutting_folder_exists()
    {
        var projects = TestProjects();
        Assert.Empty(from listed in CrossCutting from folder in listed.Value.Except(FoldersOf(projects[listed.Key])) select $"{listed.Key}: {folder}");
    }

    // Maps a name such as "Hsm" to the folder of its test project.
    private static Dictionary<string, string> TestProjects() =>
        Directory
            .EnumerateDirectories(Unit)
            .SelectMany(layer => Directory.EnumerateDirectories(layer, "Strongroom.*.Tests"))
            .ToDictionary(folder => Path.GetFileName(folder).Split('.')[1]);

    private static IEnumerable<string> SourceFolders(string testProject)
    {
        // Manage.Tests has one top folder for each project of its layer.
        if (testProject == "Manage")
        {
            return SourceProject.All.Where(project => project.Layer == "manage").SelectMany(FoldersUnderName);
        }

        string[] others = AlsoTested.GetValueOrDefault(testProject, []);
        return others
            .Append(testProject)
            .SelectMany(name => FoldersOf(RootOf(SourceProject.Named(name))))
            .Concat(others.Select(SourceProject.Named).SelectMany(FoldersUnderName));
    }

    // For the project Store.Etcd, these are Etcd, Etcd/Gate and so on.
    private static IEnumerable<string> FoldersUnderName(SourceProject project)
    {
        var top = project.Name.Split('.')[^1];
        return FoldersOf(RootOf(project)).Select(folder => Path.Combine(top, folder)).Append(top);
    }

    private static string RootOf(SourceProject project) => Path.Combine(Repository.Folder, "src", project.Layer, $"Strongroom.{project.Name}");

    private static IEnumerable<string> FoldersOf(string root) =>
        from folder in Directory.EnumerateDirectories(root, "*", SearchOption.AllDirectories)
        where Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories).Any()
        select Path.GetRelativePath(root, folder);
}
