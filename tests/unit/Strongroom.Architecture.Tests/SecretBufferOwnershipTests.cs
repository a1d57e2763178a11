using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>A SecretBuffer has no finalizer. Without <c>using</c>, an exception leaks its locked memory until the process ends.</summary>
public sealed partial class SecretBufferOwnershipTests
{
    // The code that answers the calls of applications.
    [Theory]
    [InlineData("shared")]
    [InlineData("services")]
    [InlineData("hsm/Strongroom.Hsm")]
    [InlineData("hsm/Strongroom.HsmHost/Connections")]
    [InlineData("hsm/Strongroom.HsmHost/Protocol")]
    [InlineData("hsm/Strongroom.HsmHost/RootsOfTrust")]
    public void Every_new_buffer_is_declared_with_using(string folder) =>
        Assert.Empty(
            from source in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src", folder), "*.cs", SearchOption.AllDirectories)
            from line in File.ReadLines(source)
            where WithoutUsing().IsMatch(line)
            select $"{Path.GetFileName(source)}: {line.Trim()}"
        );

    [Theory]
    [InlineData("    var output = SecretBuffer.Allocate(length);", true)]
    [InlineData("    SecretBuffer seed = SecretBuffer.Random(32);", true)]
    [InlineData("    using var output = SecretBuffer.Allocate(length);", false)]
    public void Check_detects_a_declaration_without_using(string line, bool isFound) => Assert.Equal(isFound, WithoutUsing().IsMatch(line));

    [GeneratedRegex(@"^\s*(var|SecretBuffer\??) \w+ = (SecretBuffer\.|new SecretBuffer\((?!Pointer))")]
    private static partial Regex WithoutUsing();
}
