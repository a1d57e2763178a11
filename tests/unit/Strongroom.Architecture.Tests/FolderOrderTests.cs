using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>The folders of the two largest projects build on each other in one direction.</summary>
public sealed partial class FolderOrderTests
{
    private const string Module = "hsm/Strongroom.Hsm",
        Deployment = "manage/Strongroom.Deployment";

    // Each folder uses only those before it. Add a new folder to its list. "." stands for the files outside the folders.
    private static readonly Dictionary<string, string[]> Orders = new()
    {
        // The files outside the folders assemble the module, and only Requests uses them.
        [Module] =
        [
            "Identifiers",
            "Time",
            "Outcomes",
            "Membership",
            "KmsState",
            "Users",
            "Objects",
            "Settings",
            "Cluster",
            "Keys",
            "Mechanisms",
            "Sessions",
            "Audit",
            "Quorum",
            "SharedRecords",
            "Authorization",
            "Operations",
            "Mtls",
            "KmsKeys",
            "Migrations",
            "KeyPartners",
            "ClusterKeyRotation",
            "Lookup",
            "KeyLifecycle",
            "Authentication",
            "Requests",
            ".",
        ],
        [Deployment] =
        [
            ".",
            "Health/Findings",
            "Clusters/KeyRules",
            "Clusters/Usage",
            "Processes/Logs",
            "Backups/Repositories",
            "Procedures/Reporting",
            "Setup/Development",
            "Backups/Repositories/S3",
            "Procedures",
            "Setup/Ceremony",
            "Processes",
            "Hsms/Fips",
            "Servers/Endpoint",
            "Hsms",
            "Machines/Etcd/Configuration",
            "Clusters",
            "Processes/Sandbox",
            "Processes/Supervision",
            "Clients",
            "Clusters/Approvals",
            "Clusters/KeyRotation",
            "Clusters/Settings/Merging",
            "Servers/KmipServing",
            "Servers/VaultServing",
            "Servers/XksServing",
            "Clients/Bundles",
            "Clusters/Certificates",
            "Clusters/Users",
            "Backups/Catalog",
            "Machines",
            "Servers/Endpoint/Certifying",
            "Servers/Kms",
            "Backups/Uploads",
            "Machines/Clocks",
            "Machines/Etcd",
            "Machines/Speed",
            "Machines/Etcd/Pods",
            "Machines/LoadBalancer",
            "Backups/Contents",
            "Backups/Retention",
            "Clusters/Settings",
            "Clients/Credentials",
            "Health/Status/OfMachines",
            "Backups/Checks",
            "Machines/Forks",
            "Backups/Creation",
            "Health/Status",
            "Servers/Trail",
            "Servers/Trail/Archiving",
            "Clusters/Deleting",
            "Clusters/Usage/Metering",
            "Hsms/Adding",
            "Hsms/ChangingRootOfTrust",
            "Hsms/Removing",
            "Hsms/Restarting",
            "Servers/Endpoint/Changing",
            "Servers/Kms/Enrolling",
            "Clients/Approving",
            "Hsms/Pool",
            "Machines/Joining",
            "Machines/MovingToEtcd",
            "Setup",
            "Machines/Removing",
            "Backups/Restore",
            "Servers/ControlPlane",
            "Setup/Apply",
            "Setup/Init",
            "Setup/Pods",
            "Machines/Port",
            "Backups/TestRestore",
            "Machines/Recovering",
            "Processes/UserSeparation",
            "Servers/Trail/Reading",
            "Machines/Moving",
            "Procedures/Jobs",
            "Servers/Trail/Remote",
            "Servers/Trail/Delivering",
            "Health/Rules",
        ],
    };

    [Theory]
    [InlineData(Module)]
    [InlineData(Deployment)]
    public void Every_folder_is_listed_in_the_dependency_order(string project) =>
        Assert.Equal(Orders[project].Order(StringComparer.Ordinal), FilesOf(project).Select(file => file.Folder).Distinct().Order(StringComparer.Ordinal));

    [Theory]
    [InlineData(Module)]
    [InlineData(Deployment)]
    public void No_folder_uses_a_type_of_a_later_folder(string project)
    {
        var files = FilesOf(project)
            .Select(file => (file.Path, file.Folder, Place: Array.IndexOf(Orders[project], file.Folder), Code: Code(file.Path)))
            .ToArray();
        var places = files
            .SelectMany(file => Declared().Matches(file.Code).Select(type => (Name: type.Groups[1].Value, file.Place)))
            .Distinct()
            .ToLookup(type => type.Name, type => type.Place);
        Assert.True(places.Count > 300, "the types of the project were not found");
        Assert.Empty(
            from file in files
            from name in Used().Matches(file.Code).Select(type => type.Value).Distinct()
            where places.Contains(name) && places[name].Min() > file.Place && (project, file.Folder) != (Module, "Requests")
            select $"{Path.GetFileName(file.Path)} uses {name}"
        );
    }

    private static IEnumerable<(string Path, string Folder)> FilesOf(string project) =>
        from root in new[] { Path.Combine(Repository.Folder, "src", project) }
        from path in Directory.EnumerateFiles(root, "*.cs", SearchOption.AllDirectories)
        let folder = Path.GetRelativePath(root, Path.GetDirectoryName(path)!)
        // These two store the types of all other folders. ManagementTests has their rules.
        where project == Module || folder.Split('/')[0] is not ("Disk" or "Migrations")
        select (path, project == Module ? folder.Split('/')[0] : folder);

    // Removes comments and strings, because their words are not type names.
    private static string Code(string path) => Comment().Replace(Text().Replace(File.ReadAllText(path), "\"\""), "");

    [GeneratedRegex(
        @"^(?:(?:public|internal|sealed|static|abstract|partial|readonly|ref) )*(?:record struct|record|class|struct|enum|interface) (\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declared();

    // Matches a name where a type is allowed. A member of the same name comes after a dot or "string", or before "=", "," or a brace.
    [GeneratedRegex(@"(?<![.\w]|string )[A-Z]\w+(?=[.<>?)\[(]| \w)|(?<=<)[A-Z]\w+(?=,)")]
    private static partial Regex Used();

    [GeneratedRegex(@"//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"""(?:[^""\\\n]|\\.)*""")]
    private static partial Regex Text();
}
