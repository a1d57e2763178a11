using Strongroom.Deployment;

namespace Strongroom.Manage.Tests.Deployment;

public sealed class ShellWordTests
{
    [Fact]
    public void Quote_keeps_an_empty_word() => Assert.Equal("''", ShellWord.Quote(""));

    [Fact]
    public void Quote_leaves_only_harmless_characters_unquoted()
    {
        var characters = Enumerable.Range(1, 255).Select(code => $"{(char)code}");

        var unquoted = string.Concat(characters.Where(text => ShellWord.Quote(text) == text));

        Assert.Equal("%+,-./0123456789:=@ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz", unquoted);
    }
}
