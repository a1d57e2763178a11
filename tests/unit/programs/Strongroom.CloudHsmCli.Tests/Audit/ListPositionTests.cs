using Strongroom.CloudHsmCli.Audit;
using Strongroom.CloudHsmCli.Shell;

namespace Strongroom.CloudHsmCli.Tests.Audit;

/// <summary>The token of the next page of `audit list`.</summary>
public sealed class ListPositionTests
{
    [Fact]
    public void Token_for_one_HSM_is_the_next_event_number_as_in_the_first_release()
    {
        var position = new ListPosition("17", ["hsm-a"]);
        Assert.Equal(17UL, position.NextSequenceOf("hsm-a"));
        position.MoveAfter(Events.Of("hsm-a", 17, 0));
        position.StopAt(Events.Of("hsm-a", 21, 1));
        Assert.Equal("21", position.ToString());
    }

    [Fact]
    public void Token_for_several_HSMs_names_the_next_event_of_each()
    {
        string[] hsms = ["hsm-b", "hsm-a", "hsm-c"];
        var first = new ListPosition(null, hsms);
        Assert.All(hsms, hsm => Assert.Equal(0UL, first.NextSequenceOf(hsm)));
        first.MoveAfter(Events.Of("hsm-b", 4, 0));
        first.StopAt(Events.Of("hsm-a", 9, 1));
        Assert.Equal("hsm-a=9,hsm-b=5,hsm-c=0", first.ToString());

        var second = new ListPosition(first.ToString(), hsms);
        Assert.Equal([5UL, 9, 0], hsms.Select(second.NextSequenceOf));
    }

    [Fact]
    public void Paging_continues_when_HSMs_join_or_leave_between_two_pages()
    {
        var position = new ListPosition("hsm-a=9,hsm-gone=5", ["hsm-a", "hsm-new"]);
        Assert.Equal((9UL, 0UL), (position.NextSequenceOf("hsm-a"), position.NextSequenceOf("hsm-new")));
    }

    [Theory]
    [InlineData("", "hsm-a")]
    [InlineData("-1", "hsm-a")]
    [InlineData("nonsense", "hsm-a")]
    [InlineData("hsm-a=", "hsm-a")]
    [InlineData("hsm-a=1=2", "hsm-a")]
    [InlineData("17", "hsm-a", "hsm-b")]
    public void Invalid_token_is_refused(string token, params string[] hsms) =>
        Assert.Contains("--starting-token", Assert.Throws<CommandRefusedException>(() => new ListPosition(token, hsms)).Message, StringComparison.Ordinal);
}
