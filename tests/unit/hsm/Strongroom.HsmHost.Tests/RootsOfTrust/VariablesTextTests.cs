using Strongroom.HsmHost.RootsOfTrust.External;

namespace Strongroom.HsmHost.RootsOfTrust;

public sealed class VariablesTextTests
{
    [Theory]
    [InlineData("AWS_ENDPOINT_URL=https://kms.example", "AWS_ENDPOINT_URL=https://kms.example")]
    [InlineData("AWS_ENDPOINT_URL=https://user:pin@kms.example", "AWS_ENDPOINT_URL=(hidden)")]
    [InlineData("AWS_SECRET_ACCESS_KEY=pin\nMODULE_PIN=pin", "AWS_SECRET_ACCESS_KEY=(hidden), MODULE_PIN=(hidden)")]
    [InlineData("# OLD=pin\npin", "")]
    public void Text_covers_the_whole_file_and_shows_no_secret(string content, string shown)
    {
        using var folder = new TestFolder();
        using var root = RootKey.Generate("hsm-a");
        using var other = RootKey.Generate("hsm-a");
        var file = folder.File("key.env");
        File.WriteAllText(file, content);
        var text = VariablesText.DescribeFile(file, root);

        Assert.StartsWith($" [{shown}] (checksum ", text, StringComparison.Ordinal);
        Assert.Equal(text, VariablesText.DescribeFile(file, root));
        Assert.NotEqual(text, VariablesText.DescribeFile(file, other));
        File.WriteAllText(file, content + "2");
        Assert.NotEqual(text, VariablesText.DescribeFile(file, root));
    }
}
