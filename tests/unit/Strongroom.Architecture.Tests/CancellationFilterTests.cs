using System.Text.RegularExpressions;

namespace Strongroom.Architecture.Tests;

/// <summary>
/// A catch filter recognises a timeout because the caller has not cancelled. It must not ask the deadline's token, which is cancelled in both cases.
/// Many deadlines use the system's clock, so a quick test can't wait for them.
/// </summary>
public sealed partial class CancellationFilterTests
{
    [Fact]
    public void Filters_for_timeouts_ask_the_token_of_the_caller()
    {
        var filters = (
            from file in Directory.GetFiles(Path.Combine(Repository.Folder, "src"), "*.cs", SearchOption.AllDirectories)
            from match in TimeoutFilter().Matches(File.ReadAllText(file))
            select (File: Path.GetFileName(file), Token: match.Groups[1].Value)
        ).ToList();

        Assert.True(filters.Count > 30, "the filters were not found");
        Assert.All(filters, filter => Assert.Matches(CallersToken(), filter.Token));
    }

    [Theory]
    [InlineData("catch (OperationCanceledException) when (!cancel.IsCancellationRequested)", false)]
    [InlineData("catch (OperationCanceledException) when (deadline.IsCancellationRequested)", false)]
    [InlineData("catch (TaskCanceledException) when (!deadline.IsCancellationRequested)", true)]
    [InlineData("when (error is OperationCanceledException\n && !deadline.Token.IsCancellationRequested)", true)]
    [InlineData("when (error is OperationCanceledException && !(isShort ? deadline.Token : cancel).IsCancellationRequested)", true)]
    public void Check_detects_the_token_of_a_deadline(string code, bool isWrong) =>
        Assert.Equal(isWrong, TimeoutFilter().Matches(code).Any(match => !CallersToken().IsMatch(match.Groups[1].Value)));

    // The group is the token that must not be cancelled.
    [GeneratedRegex(@"CanceledException\b[^{;!]*!([^{;!&|]+)\.IsCancellationRequested")]
    private static partial Regex TimeoutFilter();

    [GeneratedRegex(@"^(cancel|cancellation|cancellationToken|_?stop|stopping|[\w.]+\.RequestAborted)$")]
    private static partial Regex CallersToken();
}
