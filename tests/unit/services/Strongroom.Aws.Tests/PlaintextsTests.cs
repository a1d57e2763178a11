using System.Text;
using System.Text.Json.Nodes;

namespace Strongroom.Aws.Tests;

public sealed class PlaintextsTests
{
    [Theory]
    [InlineData("Plaintext")]
    [InlineData("PrivateKeyPlaintext")]
    [InlineData("SharedSecret")]
    public void Secret_is_written_as_base64_and_both_of_its_arrays_are_cleared(string name)
    {
        byte[] reply = [7, 0xFB, 0xFF, 0xFE];
        var answer = new JsonObject { [name] = Plaintexts.MoveToJson(reply.AsMemory(1)) };
        Assert.Equal([7, 0, 0, 0], reply);
        Assert.Equal($$"""{"{{name}}":"+//+"}""", Encoding.UTF8.GetString(JsonText.Bytes(answer)));
        Plaintexts.Clear(answer);
        Assert.Equal(new byte[3], answer.Blob(name));
    }
}
