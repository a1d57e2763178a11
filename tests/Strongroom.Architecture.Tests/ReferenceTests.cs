using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Xml.Linq;

namespace Strongroom.Architecture.Tests;

/// <summary>References between the projects of the solution point one way. Each project may reference only those in its row.</summary>
public sealed class ReferenceTests
{
    // What each assembly may reference. Written by hand: an entry is a decision.
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Strongroom.Crypto"] = [],
        ["Strongroom.Files"] = [],
        ["Strongroom.Store"] = ["Strongroom.Crypto", "Strongroom.Files"],
        ["Strongroom.Store.Etcd"] = ["Strongroom.Files", "Strongroom.Store"],
        ["Strongroom.Audit"] = [],
        ["Strongroom.Metrics"] = [],
        ["Strongroom.Aws"] = ["Strongroom.Files", "Strongroom.Metrics"],
        ["Strongroom.Hsm"] = ["Strongroom.Audit", "Strongroom.Crypto", "Strongroom.Files", "Strongroom.Metrics", "Strongroom.Store"],
        ["Strongroom.Wire"] = [],
        ["strongroom-hsm"] =
        [
            "Strongroom.Audit",
            "Strongroom.Crypto",
            "Strongroom.Files",
            "Strongroom.Metrics",
            "Strongroom.Store",
            "Strongroom.Store.Etcd",
            "Strongroom.Hsm",
            "Strongroom.Wire",
            "Strongroom.Client",
        ],
        ["Strongroom.Client"] = ["Strongroom.Crypto", "Strongroom.Files", "Strongroom.Wire"],
        ["cloudhsm-cli"] = ["Strongroom.Audit", "Strongroom.Files", "Strongroom.Wire", "Strongroom.Client"],
        ["Strongroom.Deployment"] = ["Strongroom.Aws", "Strongroom.Files", "Strongroom.Wire", "Strongroom.Client"],
        ["Strongroom.Kms"] = ["Strongroom.Aws", "Strongroom.Crypto", "Strongroom.Files", "Strongroom.Store", "Strongroom.Wire", "Strongroom.Client"],
        ["Strongroom.Vault"] = ["Strongroom.Aws", "Strongroom.Files"],
        ["Strongroom.Volumes"] = ["Strongroom.Aws", "Strongroom.Files"],
        ["Strongroom.Xks"] = ["Strongroom.Aws", "Strongroom.Files", "Strongroom.Wire", "Strongroom.Client"],
        ["Strongroom.WebConsole"] =
        [
            "Strongroom.Audit",
            "Strongroom.Aws",
            "Strongroom.Crypto",
            "Strongroom.Files",
            "Strongroom.Wire",
            "Strongroom.Client",
            "Strongroom.Deployment",
        ],
        ["strongroom"] =
        [
            "Strongroom.Audit",
            "Strongroom.Aws",
            "Strongroom.Metrics",
            "Strongroom.Store",
            "Strongroom.Store.Etcd",
            "Strongroom.Files",
            "Strongroom.Wire",
            "Strongroom.Client",
            "Strongroom.Deployment",
            "Strongroom.Kms",
            "Strongroom.Vault",
            "Strongroom.Volumes",
            "Strongroom.Xks",
            "Strongroom.WebConsole",
        ],
    };

    public static TheoryData<string> Assemblies => [.. Allowed.Keys];

    [Fact]
    public void Every_project_of_the_solution_has_a_row() =>
        Assert.Equal(
            Allowed.Keys.Order(StringComparer.Ordinal),
            XDocument
                .Load(Path.Combine(Repository.Folder, "Strongroom.slnx"))
                .Descendants("Project")
                .Select(project => project.Attribute("Path")!.Value)
                .Where(path => path.StartsWith("src/", StringComparison.Ordinal))
                .Select(path =>
                    XDocument.Load(Path.Combine(Repository.Folder, path)).Descendants("AssemblyName").SingleOrDefault()?.Value
                    ?? Path.GetFileNameWithoutExtension(path)
                )
                .Order(StringComparer.Ordinal)
        );

    [Theory]
    [MemberData(nameof(Assemblies))]
    public void No_reference_points_upward(string assembly)
    {
        var found = References(assembly).Where(Allowed.ContainsKey);
        Assert.Empty(found.Except(Allowed[assembly]));
    }

    [Theory]
    [InlineData("Strongroom.Audit")]
    [InlineData("Strongroom.Crypto")]
    [InlineData("Strongroom.Store")]
    [InlineData("Strongroom.Hsm")]
    public void HSM_module_references_no_network_library_and_no_web_framework(string assembly) =>
        Assert.DoesNotContain(References(assembly), name =>
            name.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal) || name is "System.Net.Sockets" or "System.Net.Http"
        );

    /// <summary>A service, which has no terminal and no shell variables, must be able to use it too.</summary>
    [Fact]
    public void Control_plane_references_no_command_line_library()
    {
        Assert.DoesNotContain(References("Strongroom.Deployment"), name => name is "System.Console" or "System.CommandLine" or "Spectre.Console");
        Assert.DoesNotContain(Calls("Strongroom.Deployment"), call => call is "Environment.GetEnvironmentVariable" or "Environment.GetEnvironmentVariables");
    }

    [Fact]
    public void Only_the_store_opens_databases() =>
        Assert.Equal(["Strongroom.Store"], Allowed.Keys.Where(a => References(a).Any(r => r.StartsWith("Microsoft.Data.Sqlite", StringComparison.Ordinal))));

    [Fact]
    public void Only_the_etcd_store_uses_gRPC() =>
        Assert.Equal(
            ["Strongroom.Store.Etcd"],
            Allowed.Keys.Where(a => References(a).Any(r => r.StartsWith("Grpc.", StringComparison.Ordinal) || r == "Google.Protobuf"))
        );

    /// <summary>.NET 10.0.12 reports no failed fsync; Strongroom.Files.DiskSync does.</summary>
    [Fact]
    public void No_code_uses_a_sync_call_that_hides_failures() =>
        Assert.Empty(
            Allowed.Keys.SelectMany(assembly =>
                Calls(assembly).Where(call => call is "RandomAccess.FlushToDisk" or "FileStream.Flush(Boolean)").Select(call => $"{assembly}: {call}")
            )
        );

    // Type.Method of every method of another assembly that is called; Flush(bool) is distinguished from Flush().
    private static List<string> Calls(string assembly)
    {
        using var reader = new PEReader(File.OpenRead(Path.Combine(AppContext.BaseDirectory, assembly + ".dll")));
        var metadata = reader.GetMetadataReader();
        List<string> calls = [];
        foreach (var member in metadata.MemberReferences.Select(metadata.GetMemberReference).Where(member => member.Parent.Kind == HandleKind.TypeReference))
        {
            var type = metadata.GetTypeReference((TypeReferenceHandle)member.Parent);
            var name = $"{metadata.GetString(type.Name)}.{metadata.GetString(member.Name)}";

            // A signature: calling convention, number of parameters, types (ECMA-335 II.23.2.2).
            calls.Add(name == "FileStream.Flush" && metadata.GetBlobBytes(member.Signature) is [_, 1, ..] ? name + "(Boolean)" : name);
        }

        return calls;
    }

    private static List<string> References(string assembly)
    {
        using var reader = new PEReader(File.OpenRead(Path.Combine(AppContext.BaseDirectory, assembly + ".dll")));
        var metadata = reader.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))];
    }
}
