using Strongroom.AdminCli.Terminal;
using Strongroom.AdminCli.Tests.CommandOptions;

namespace Strongroom.AdminCli.Tests.Terminal;

[Collection(typeof(AloneInProcess))]
public sealed class ResultsTests
{
    [Fact]
    public async Task Cells_have_a_text_for_people_and_a_typed_value_for_programs()
    {
        string[] headings = ["KMS key", "list", "number", "flag", "time"];
        var time = new DateTimeOffset(2026, 11, 24, 15, 4, 5, TimeSpan.FromHours(2));
        Cell[] RowOf(bool flag) => ["key", Cell.List(["a", "b"]), Cell.Number(1234), Cell.Flag(flag), Cell.Time(time)];
        Task<Printed> PrintAsync(string line) => Printed.OfAsync(() => Results.Print<bool>(RealCommands.Root.Parse(line), headings, [true, false], RowOf));

        Assert.Equal(
            "KMS key list number flag time\nkey a, b 1234 yes 2026-11-24 13:04:05Z\nkey a, b 1234 no 2026-11-24 13:04:05Z",
            (await PrintAsync("status")).Text
        );
        (await PrintAsync("status --json")).AssertJson(
            """
            [{"kms_key": "key", "list": ["a", "b"], "number": 1234, "flag": true, "time": "2026-11-24T13:04:05Z"},
             {"kms_key": "key", "list": ["a", "b"], "number": 1234, "flag": false, "time": "2026-11-24T13:04:05Z"}]
            """
        );
    }

    [Theory]
    [InlineData("a b", "Origins: a, b", """["a", "b"]""")]
    [InlineData("", "None.", "[]")]
    public async Task List_is_one_line_for_people_and_an_array_for_programs(string items, string text, string json)
    {
        var texts = items.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Task<Printed> PrintAsync(string line) => Printed.OfAsync(() => Results.PrintList(RealCommands.Root.Parse(line), texts, "Origins", "None."));

        Assert.Equal(text, (await PrintAsync("status")).Text);
        (await PrintAsync("status --json")).AssertJson(json);
    }

    [Fact]
    public void List_uses_the_given_separator() => Assert.Equal("a b", Cell.List(["a", "b"], " ").Text);
}
