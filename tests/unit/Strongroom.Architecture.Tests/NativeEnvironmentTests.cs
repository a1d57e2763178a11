namespace Strongroom.Architecture.Tests;

/// <summary>setenv can free the list of variables while another thread's getenv reads it. So a program sets variables before it starts threads.</summary>
public sealed class NativeEnvironmentTests
{
    // The programs call KeyProcess and MachineCas before they start threads.
    [Theory]
    [InlineData("setenv(", "KeyProcess.cs NativeEnvironment.cs")]
    [InlineData("NativeEnvironment.Set(", "MachineCas.cs Program.cs")]
    public void Native_variables_are_set_only_in_the_listed_files(string call, string allowed)
    {
        var callers = Directory
            .EnumerateFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains(call, StringComparison.Ordinal))
            .Select(Path.GetFileName);

        Assert.Equal(allowed.Split(' '), callers.Order(StringComparer.Ordinal));
    }
}
