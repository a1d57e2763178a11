using System.Text.Json;

namespace Strongroom.Architecture.Tests;

/// <summary>References between the projects of src/ point one way, and only programs use the terminal.</summary>
public sealed class ReferenceTests
{
    // Each project, its folder, and the projects that it may use besides Platform. A row can name only rows above it.
    private static readonly (string Layer, string Name, string MayUse)[] Table =
    [
        ("shared", "Platform", ""),
        ("shared", "Pkcs11", ""),
        ("shared", "Crypto", ""),
        ("shared", "Metrics", ""),
        ("shared", "Tls", ""),
        ("shared", "Wire", ""),
        ("shared", "Audit", ""),
        ("shared", "AuditAnalysis", "Audit"),
        ("shared", "AuditReceivers", "Audit"),
        ("shared", "KeyFiles", "Wire"),
        ("shared", "Store", "Crypto"),
        ("shared", "Store.Etcd", "Store"),
        ("client", "Client", "Wire"),
        ("client", "AuditClient", "Audit AuditAnalysis Wire Client"),
        ("client", "AspNetCore", "Client"),
        ("client", "Testing", ""),
        ("hsm", "Hsm", "Audit Crypto Metrics Store"),
        ("hsm", "HsmHost", "Audit AuditReceivers Crypto Metrics Store Store.Etcd Tls Wire Hsm"),
        ("services", "Trail", "Audit AuditAnalysis"),
        ("services", "Aws", "Metrics Tls Trail"),
        ("services", "Kmip", "Crypto Tls Aws"),
        ("services", "Kms", "Crypto KeyFiles Store Wire Client Trail Aws Kmip"),
        ("services", "Vault", "Aws"),
        ("services", "Xks", "Wire Client Aws"),
        ("manage", "Volumes", "Aws"),
        ("manage", "Deployment", "Audit AuditAnalysis AuditReceivers Metrics Trail KeyFiles Store Store.Etcd Wire Client Aws Kmip Kms Vault Xks"),
        ("manage", "Devices", "Store Aws Deployment"),
        ("manage", "Migration", "Crypto KeyFiles Wire Client Aws Kmip Kms Deployment Devices"),
        ("manage", "Evidence", "Trail Audit AuditAnalysis Wire Client AuditClient Aws Kms Deployment"),
        ("services", "CloudHsmApi", "Wire Client Aws Deployment"),
        ("services", "WebConsole", "Audit AuditAnalysis Crypto Metrics Wire Client AuditClient Aws Deployment"),
        (
            "services",
            "ServiceHost",
            "Audit AuditAnalysis Crypto Tls Trail Metrics Store Store.Etcd Wire Client Aws Kmip Kms Vault Xks Deployment Migration Evidence CloudHsmApi WebConsole"
        ),
        ("programs", "CloudHsmCli", "Audit AuditAnalysis KeyFiles Wire Client AuditClient"),
        (
            "programs",
            "AdminCli",
            "Audit AuditAnalysis Metrics Trail KeyFiles Store Store.Etcd Wire Client AuditClient Aws Kmip Kms Vault Xks Volumes Deployment Devices Migration Evidence WebConsole ServiceHost"
        ),
    ];

    public static TheoryData<string> Projects => [.. SourceProject.All.Select(project => project.Name)];

    public static TheoryData<string> Libraries => [.. SourceProject.All.Where(project => project.IsLibrary).Select(project => project.Name)];

    [Fact]
    public void Every_project_has_a_row_with_its_folder() =>
        Assert.Equal(Table.Select(row => (row.Layer, row.Name)).Order(), SourceProject.All.Select(project => (project.Layer, project.Name)).Order());

    [Theory]
    [MemberData(nameof(Projects))]
    public void No_reference_points_upward(string name)
    {
        var row = Array.FindIndex(Table, row => row.Name == name);
        var allowed = Table[row].MayUse.Split(' ').Append("Platform").Intersect(Table[..row].Select(above => above.Name));
        Assert.Empty(SourceProject.Named(name).Uses().Select(used => used.Name).Except(allowed));
    }

    [Fact]
    public void No_project_outside_the_trust_boundary_uses_the_HSM() =>
        Assert.Empty(NamesOf(project => project.Layer != "hsm" && project.Uses().Any(used => used.Layer == "hsm")));

    [Fact]
    public void No_project_compiles_files_of_another() => Assert.Empty(NamesOf(project => project.Xml.Descendants("Compile").Any()));

    [Theory]
    [InlineData("Audit")]
    [InlineData("Crypto")]
    [InlineData("Store")]
    [InlineData("Hsm")]
    public void HSM_module_references_no_network_library_and_no_web_framework(string name) =>
        Assert.DoesNotContain(SourceProject.Named(name).References(), used =>
            used.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal) || used is "System.Net.Sockets" or "System.Net.Http"
        );

    /// <summary>All code in this process can read the keys. Add a project only if its work can't be done in another process.</summary>
    [Fact]
    public void Process_with_the_keys_is_built_from_exactly_these_projects() =>
        Assert.Equal(
            ["Audit", "AuditReceivers", "Crypto", "Hsm", "HsmHost", "Metrics", "Pkcs11", "Platform", "Store", "Store.Etcd", "Tls", "Wire"],
            BuiltFrom("HsmHost").Select(project => project.Name).Order(StringComparer.Ordinal)
        );

    [Fact]
    public void Process_with_the_keys_is_built_from_exactly_these_packages()
    {
        string[] expected =
        [
            "BouncyCastle.Cryptography",
            "Google.Protobuf",
            "Grpc.Core.Api",
            "Grpc.Net.Client",
            "Grpc.Net.Common",
            "Grpc.Tools", // Generates the code for etcd's API.
            "Microsoft.Data.Sqlite",
            "Microsoft.Data.Sqlite.Core",
            "Microsoft.NET.ILLink.Tasks", // Runs only in the build.
            "SQLite",
            "SQLitePCLRaw.bundle_e_sqlite3",
            "SQLitePCLRaw.config.e_sqlite3",
            "SQLitePCLRaw.core",
            "SQLitePCLRaw.provider.e_sqlite3",
            "System.Formats.Cbor",
        ];

        // The lock file has the packages' own dependencies. It lacks the tools of other projects, and the packages that .NET contains.
        using var lockFile = JsonDocument.Parse(File.ReadAllText(Path.Combine(Repository.Folder, "src/hsm/Strongroom.HsmHost/packages.lock.json")));
        var locked =
            from framework in lockFile.RootElement.GetProperty("dependencies").EnumerateObject()
            from entry in framework.Value.EnumerateObject()
            where entry.Value.GetProperty("type").GetString() != "Project"
            select entry.Name;
        var direct = BuiltFrom("HsmHost").SelectMany(project => Includes(project, "PackageReference"));

        Assert.Equal(expected, locked.Union(direct).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Process_with_the_keys_has_no_web_framework() =>
        Assert.DoesNotContain(SourceProject.Named("HsmHost").References(), used => used.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Libraries))]
    public void Library_does_not_print_or_parse_a_command_line(string name)
    {
        // KeypadMode, a released type, prepares the terminal for the programs.
        string[] allowed = name == "Platform" ? ["Console.get_IsInputRedirected", "Console.get_IsOutputRedirected", "Console.OpenStandardOutput"] : [];
        var library = SourceProject.Named(name);
        Assert.Empty(library.Calls().Where(call => call.StartsWith("Console.", StringComparison.Ordinal)).Except(allowed));
        Assert.DoesNotContain(library.References(), used => used is "System.CommandLine" or "Spectre.Console");
    }

    /// <summary>A service, which has no shell variables, must be able to use it too.</summary>
    [Fact]
    public void Deployment_library_reads_no_environment_variable() =>
        Assert.DoesNotContain(SourceProject.Named("Deployment").Calls(), call =>
            call.StartsWith("Environment.GetEnvironmentVariable", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("Microsoft.Data.Sqlite", "Store")]
    [InlineData("Grpc.", "Store.Etcd")]
    [InlineData("Google.Protobuf", "Store.Etcd")]
    public void Only_one_project_uses_the_package(string package, string name) =>
        Assert.Equal([name], NamesOf(project => project.References().Any(used => used.StartsWith(package, StringComparison.Ordinal))));

    /// <summary>Only DiskSync reports a failed fsync as a SyncFailedException.</summary>
    [Fact]
    public void Only_DiskSync_syncs_files() =>
        Assert.Empty(NamesOf(project => project.Calls().Any(call => call is "RandomAccess.FlushToDisk" or "FileStream.Flush(Boolean)")));

    /// <summary>Each type on the way from <c>strongroom dev</c> to an unchecked request is created in one file.</summary>
    [Theory]
    [InlineData("UnknownCallers", "DevelopmentServer")]
    [InlineData("DevelopmentRun", "DevelopmentServer")]
    [InlineData("DevelopmentServer", "DevCommand")]
    public void Only_strongroom_dev_can_admit_unknown_credentials(string type, string creator)
    {
        var sources = Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories);
        Assert.Equal(
            [creator],
            sources.Where(file => File.ReadAllText(file).Contains($"new {type}(", StringComparison.Ordinal)).Select(Path.GetFileNameWithoutExtension)
        );
    }

    // Returns the project, and all that it references directly or indirectly.
    private static IEnumerable<SourceProject> BuiltFrom(string name)
    {
        var project = SourceProject.Named(name);
        return Includes(project, "ProjectReference")
            .SelectMany(path => BuiltFrom(Path.GetFileNameWithoutExtension(path)["Strongroom.".Length..]))
            .Append(project)
            .Distinct();
    }

    private static IEnumerable<string> Includes(SourceProject project, string item) =>
        project.Xml.Descendants(item).Select(element => element.Attribute("Include")!.Value);

    private static IEnumerable<string> NamesOf(Func<SourceProject, bool> matches) => SourceProject.All.Where(matches).Select(project => project.Name);
}
