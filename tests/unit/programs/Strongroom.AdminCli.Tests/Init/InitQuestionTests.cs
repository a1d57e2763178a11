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

    [Theory]
    [InlineData("share_set")]
    [InlineData("fips_module")]
    [InlineData("fips_config")]
    [InlineData("external_key_env")]
    [InlineData("s3_credentials")]
    public void Typed_answer_is_refused_if_its_file_cannot_be_read(string member)
    {
        const string UnreadableEvenForRoot = "/proc/sys/vm/drop_caches";
        var question = InitQuestions.All.Single(one => one.Member == member);

        Assert.Null(question.FindFaultOfTyped(Path.Combine(Repository.Folder, "VERSION")));
        Assert.NotNull(question.FindFaultOfTyped(Repository.Folder));
        Assert.Contains($"The user {Environment.UserName} can't read", question.FindFaultOfTyped(UnreadableEvenForRoot), StringComparison.Ordinal);
    }
}
