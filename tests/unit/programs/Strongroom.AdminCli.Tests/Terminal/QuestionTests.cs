using Strongroom.AdminCli.Terminal;
using Strongroom.Deployment;

namespace Strongroom.AdminCli.Tests.Terminal;

public sealed class QuestionTests
{
    [Theory]
    [InlineData("y", true)]
    [InlineData("Yes", true)]
    [InlineData(" YES ", true)]
    [InlineData("N", false)]
    [InlineData("No", false)]
    [InlineData("\nyep\nyes", true)]
    public void Decide_asks_until_yes_or_no_in_any_case(string typed, bool answer) => Assert.Equal(answer, Decide(typed));

    [Theory]
    [InlineData("")]
    [InlineData("\nmaybe\n")]
    [InlineData("ye\n")]
    public void Decide_refuses_at_the_end_of_the_input(string typed) => Assert.Throws<RefusalException>(() => Decide(typed));

    [Fact]
    public void Decide_repeats_the_question_after_an_unclear_answer()
    {
        using var input = new StringReader("maybe\nno\n");
        using var output = new StringWriter();

        Assert.False(Question.AskUntilAnswered("Drill?", "No answer.", input, output));
        Assert.Equal("Drill? [yes/no] Drill? [yes/no] ", output.ToString());
    }

    private static bool Decide(string typed)
    {
        using var input = new StringReader(typed);
        return Question.AskUntilAnswered("Drill?", "No answer.", input, TextWriter.Null);
    }
}
