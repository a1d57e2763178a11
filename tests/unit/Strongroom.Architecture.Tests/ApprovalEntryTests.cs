namespace Strongroom.Architecture.Tests;

/// <summary>Commands obtain approvals in one place, so that all of them accept the same kinds.</summary>
public sealed class ApprovalEntryTests
{
    [Theory]
    [InlineData("AdminCredentialsInput.Read(", "TypedCredentials.cs")]
    [InlineData("AdminCredentialsInput.Options", "CommandApprovals.cs")]
    [InlineData("\"--approval\"", "CommandApprovals.cs")]
    [InlineData("new WireAdminWord(", "AdminCredentialsInput.cs")]
    public void Only_the_entry_point_reads_credentials_and_token_files(string code, string owner)
    {
        var sources = Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src/programs/Strongroom.AdminCli"), "*.cs", SearchOption.AllDirectories);

        Assert.Equal(owner, Path.GetFileName(Assert.Single(sources, source => File.ReadAllText(source).Contains(code, StringComparison.Ordinal))));
    }
}
