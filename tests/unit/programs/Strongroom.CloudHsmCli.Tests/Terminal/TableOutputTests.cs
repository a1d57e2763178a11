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
}
