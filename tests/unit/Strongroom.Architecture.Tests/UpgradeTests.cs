using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>Code for the data of earlier releases is in a project's folder Upgrades. Other code knows only one type of that folder.</summary>
public sealed partial class UpgradeTests
{
    private static readonly string Source = Path.Combine(Repository.Folder, "src");

    private static readonly Dictionary<string, string> Entrances = new()
    {
        ["manage/Strongroom.Deployment/Upgrades"] = "EarlierReleases",
        ["services/Strongroom.Aws/Upgrades"] = "EarlierIdentities",
    };

    [Fact]
    public void Every_folder_has_an_entrance()
    {
        var folders = Directory.GetDirectories(Source, "Upgrades", SearchOption.AllDirectories).Select(folder => Path.GetRelativePath(Source, folder));

        Assert.Equal(Entrances.Keys.Order(StringComparer.Ordinal), folders.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Other_code_names_only_the_entrance()
    {
        var files = Directory.GetFiles(Source, "*.cs", SearchOption.AllDirectories).ToDictionary(file => Path.GetRelativePath(Source, file), File.ReadAllText);
        foreach (var (folder, entrance) in Entrances)
        {
            var isInside = files.ToLookup(file => file.Key.StartsWith(folder + "/", StringComparison.Ordinal));
            var types = isInside[true].SelectMany(file => Declared().Matches(file.Value)).Select(type => type.Groups[1].Value).ToHashSet();

            Assert.True(types.Remove(entrance), $"{folder} lacks {entrance}");
            Assert.Empty(from file in isInside[false] from type in types where Regex.IsMatch(file.Value, $@"\b{type}\b") select $"{file.Key} names {type}");
        }
    }

    [GeneratedRegex(@"^(?:[a-z]+ )*(?:record|class|struct|enum|interface) ([A-Z]\w+)", RegexOptions.Multiline)]
    private static partial Regex Declared();
}
