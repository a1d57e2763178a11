using Strongroom.CloudHsmCli.Interactive;

namespace Strongroom.CloudHsmCli.Tests.Interactive;

public sealed class WordSplitterTests
{
    [Theory]
    [InlineData(@"key list \", true)]
    [InlineData(@"\", true)]
    [InlineData(@"key list \\\", true)]
    [InlineData(@"key list \\", false)]
    [InlineData(@"key list \ ", false)]
    [InlineData("key list", false)]
    [InlineData("", false)]
    public void Line_continues_after_an_unescaped_backslash(string line, bool expected) => Assert.Equal(expected, WordSplitter.ContinuesOnNextLine(line));
}
