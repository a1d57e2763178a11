using System.Threading.Channels;

namespace Strongroom.AdminCli.Tests.Procedures;

/// <summary>Lets two sites wait for each other after each command, and compares their state.</summary>
internal sealed class SiteComparison : IDisposable
{
    private readonly Channel<(TestSite Site, TaskCompletionSource Compared)> _offers = Channel.CreateUnbounded<(TestSite, TaskCompletionSource)>();

    // Cancelled when one site has failed, so that the other does not wait for it.
    private readonly CancellationTokenSource _failure = new();

    public async Task RunBothAsync(Task first, Task second)
    {
        if ((await Task.WhenAny(first, second)).IsFaulted)
        {
            await _failure.CancelAsync();
        }

        await Task.WhenAll(first, second);
    }

    public async Task OfferAsync(TestSite undisturbed)
    {
        var compared = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _offers.Writer.TryWrite((undisturbed, compared));
        await compared.Task.WaitAsync(_failure.Token);
    }

    // The servers of one site may still be following the change. So this waits until no difference is left.
    public async Task AssertSameAsync(TestSite interrupted)
    {
        var (undisturbed, compared) = await _offers.Reader.ReadAsync(_failure.Token);
        await Waiting.ForAsync(ListDifferencesAsync, differences => differences is "");
        compared.SetResult();

        async Task<string> ListDifferencesAsync()
        {
            var expected = await undisturbed.ReadFactsAsync();
            var actual = await interrupted.ReadFactsAsync();
            string[] differences =
            [
                .. Without(expected, actual).Select(fact => $"only undisturbed: {fact}"),
                .. Without(actual, expected).Select(fact => $"only interrupted: {fact}"),
            ];
            return string.Join('\n', differences);
        }
    }

    public void Dispose() => _failure.Dispose();

    // Counts equal lines, because two HSMs have the same ones.
    private static List<string> Without(string[] facts, string[] others)
    {
        List<string> left = [.. facts];
        Array.ForEach(others, other => left.Remove(other));
        return left;
    }
}
