using System.Text.Json.Nodes;
using Strongroom.CloudHsmCli.Terminal;

namespace Strongroom.CloudHsmCli.Tests.Terminal;

public sealed class TableOutputTests
{
    [Fact]
    public void List_of_strings_is_printed_under_its_name_without_control_characters()
    {
        using var output = new StringWriter();
        var answer = JsonNode.Parse("""{"healthy":true,"warnings":["first","second\u001b[2J"]}""")!;

        TableOutput.Write(output, answer);

        Assert.Matches(@"(?s)warnings.*first.*second\?\[2J", output.ToString());
    }

    [Fact]
    public void Label_cannot_forge_or_reorder_a_row()
    {
        using var output = new StringWriter();

        TableOutput.Write(output, JsonNode.Parse("""{"keys":[{"label":"a\nb\u202ec"}]}""")!);

        Assert.Contains("a?b?c", output.ToString(), StringComparison.Ordinal);
    }
}
