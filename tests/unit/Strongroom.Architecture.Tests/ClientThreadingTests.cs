using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>A key store must work while all threads of the pool are blocked. OwnThreads has the replacements for these calls.</summary>
public sealed partial class ClientThreadingTests
{
    [Fact]
    public void Only_code_that_key_stores_never_run_uses_the_thread_pool()
    {
        var found =
            from source in Directory.EnumerateFiles(Path.Combine(Repository.Folder, "src/client/Strongroom.Client"), "*.cs", SearchOption.AllDirectories)
            where !source.Contains("/Threading/", StringComparison.Ordinal) && NeedsPool().IsMatch(File.ReadAllText(source))
            select Path.GetFileNameWithoutExtension(source);

        // Connection and Outbox have a branch for each kind of thread.
        Assert.Equal(["ClusterProbe", "Connection", "ControlClient", "Outbox", "SingleCall"], found.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"ConfigureAwait\(|Task\.(Run|Delay)\(|ContinueWith|SemaphoreSlim|CancelAfter|CancelAsync\(\)|new Timer\(|ThreadPool\.")]
    private static partial Regex NeedsPool();
}
