using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>The rules that keep Strongroom.Deployment readable.</summary>
public sealed partial class ManagementTests
{
    private static readonly string Root = Path.Combine(Repository.Folder, "src/manage/Strongroom.Deployment");

    private static readonly (string Name, string Code)[] Sources =
    [
        .. from file in Directory.EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
        select (Path.GetRelativePath(Root, file), TextOrComment().Replace(File.ReadAllText(file), "")),
    ];

    [Fact]
    public void There_are_at_most_twelve_top_folders() =>
        Assert.InRange(Sources.Select(source => source.Name.Split('/')).Where(path => path.Length > 1).DistinctBy(path => path[0]).Count(), 1, 12);

    [Fact]
    public void Only_Disk_and_Migrations_touch_files() =>
        Assert.Equal(
            ["Disk", "Migrations"],
            Matching(FileAccess()).Select(name => name.Split('/')[0] is "Disk" or "Migrations" ? name.Split('/')[0] : name).Distinct()
        );

    [Fact]
    public void Disk_neither_reports_nor_controls_processes() =>
        Assert.DoesNotContain(Matching(Orchestration()), name => name.StartsWith("Disk/", StringComparison.Ordinal));

    private static IEnumerable<string> Matching(Regex rule) =>
        Sources.Where(source => rule.IsMatch(source.Code)).Select(source => source.Name).Order(StringComparer.Ordinal);

    [GeneratedRegex(
        @"(?<![\w.])(File|Directory|PrivateFiles?|DurableFile|DurableCopy|DiskSync|FileLock|SavedJson)\s*\.[A-Z]\w+[(<),]|new (FileInfo|DirectoryInfo|DriveInfo|FileStream)|Path\.Exists|SavedText\.Read\w*File|CreateFromPemFile"
    )]
    private static partial Regex FileAccess();

    [GeneratedRegex(@"\b(IProgress|ControlClient|ChildProcess)\b|\bProcess\.(Start|Run)")]
    private static partial Regex Orchestration();

    [GeneratedRegex(@"""(?:[^""\\\n]|\\.)*""|//.*")]
    private static partial Regex TextOrComment();
}
