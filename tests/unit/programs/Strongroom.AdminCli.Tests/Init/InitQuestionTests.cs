using Strongroom.AdminCli.Init;

namespace Strongroom.AdminCli.Tests.Init;

public sealed class InitQuestionTests
{
    [Fact]
    public void Manual_shows_the_real_questions_in_their_order()
    {
        var shown = File.ReadLines(Path.Combine(Repository.Folder, "docs", "start", "production.md"))
            .SkipWhile(line => line != "```text")
            .Skip(1)
            .TakeWhile(line => !line.StartsWith("Set up the cluster?", StringComparison.Ordinal))
            .Select(line => line.Split(": ")[0])
            .ToArray();

        Assert.NotEmpty(shown);
        Assert.Equal(shown, InitQuestions.All.Select(question => question.Prompt).Intersect(shown));
    }
}
