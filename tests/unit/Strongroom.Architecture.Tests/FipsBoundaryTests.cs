using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>docs/security/fips.md lists all cryptography that runs outside a FIPS provider.</summary>
public sealed partial class FipsBoundaryTests
{
    private static readonly string[] Named =
    [
        .. from row in Row().Matches(File.ReadAllText(Path.Combine(Repository.Folder, "docs", "security", "fips.md")))
        from name in row.Groups[1].Value.Split(' ')
        select name,
    ];

    [Fact]
    public void Manual_names_each_file_that_uses_another_library()
    {
        var found =
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            where OtherCryptography().IsMatch(File.ReadAllText(file))
            select Path.GetFileName(file);

        Assert.Equal(Named.Where(name => name.EndsWith(".cs", StringComparison.Ordinal)).Order(), found.Order());
    }

    // strongroom-hsm loads the module before it uses keys. `strongroom` does so only as a server.
    [Fact]
    public void Manual_names_each_program_that_can_run_without_the_module() =>
        Assert.Equal(
            Named.Where(name => !name.EndsWith(".cs", StringComparison.Ordinal)).Append("HsmHost").Order(),
            SourceProject.All.Where(project => !project.IsLibrary).Select(project => project.Name).Order()
        );

    // A library that computes cryptography itself must be added to the expression below, and to the manual.
    [Fact]
    public void Only_known_native_libraries_are_used()
    {
        var libraries =
            from file in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            from match in NativeLibrary().Matches(File.ReadAllText(file))
            select match.Groups[1].Value;

        Assert.Empty(libraries.Distinct().Except(["c", "crypto", "ssl", "gfshare", "tss2", "sqlite3", "unistring"]));
    }

    [GeneratedRegex(@"<!-- ([\w. ]+) --> \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    [GeneratedRegex(@"Org\.BouncyCastle|UnrestrictedContext|libgfshare|libtss2|MD5\.")]
    private static partial Regex OtherCryptography();

    [GeneratedRegex(@"""lib([a-z0-9]+)[a-z0-9-]*\.so")]
    private static partial Regex NativeLibrary();
}
