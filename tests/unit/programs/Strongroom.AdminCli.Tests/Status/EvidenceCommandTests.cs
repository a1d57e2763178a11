using Strongroom.AdminCli.Status;
using Strongroom.AdminCli.Tests.CommandOptions;
using Strongroom.AdminCli.Tests.Terminal;
using Strongroom.Evidence;

namespace Strongroom.AdminCli.Tests.Status;

[Collection(typeof(AloneInProcess))]
public sealed class EvidenceCommandTests
{
    [Fact]
    public async Task Summary_counts_the_statements_and_a_gap_makes_it_incomplete()
    {
        const string Wrote = "wrote the evidence of cluster-a from the beginning of the logs to 1970-01-01 00:00:00 UTC to";
        using var folder = new TemporaryDirectory();
        var open = EvidenceStatement.Unchecked("text");
        var report = new EvidenceReport(
            "cluster-a",
            new(null, DateTimeOffset.UnixEpoch),
            default,
            [],
            [new("users", "Users", [open, open, open with { NeedsAttention = false }])]
        );

        var incomplete = await Printed.OfAsync(() => EvidenceCommand.Show(report with { Gaps = ["a\egap"] }, folder.Path));
        await File.WriteAllTextAsync(folder["owner-root.crt"], "", TestContext.Current.CancellationToken);
        var complete = await Printed.OfAsync(() => EvidenceCommand.Show(report, folder.Path));

        Assert.Equal(
            $"""
            section statements need attention
            Users 3 2
            incomplete: {Wrote} {folder.Path}
            Read {folder["evidence.html"]}. To verify the folder offline:
            $ bash {folder["verify.sh"]} owner-root.crt
            $ python3 {folder["verify-logs.py"]} owner-root.crt
            2> Incomplete: a?gap
            [exit 2]
            """,
            incomplete.Text
        );
        Assert.Contains($"\nok {Wrote} {folder.Path}\n", complete.Text, StringComparison.Ordinal);
        Assert.EndsWith("verify-logs.py", complete.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_that_verify_quote_a_folder_with_a_space()
    {
        var report = new EvidenceReport("cluster-a", new(null, DateTimeOffset.UnixEpoch), default, [], []);

        var printed = await Printed.OfAsync(() => EvidenceCommand.Show(report, "/my evidence"));

        Assert.Contains("$ bash '/my evidence/verify.sh' ", printed.Text, StringComparison.Ordinal);
        Assert.Contains("$ python3 '/my evidence/verify-logs.py' ", printed.Text, StringComparison.Ordinal);
    }
}
